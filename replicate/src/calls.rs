//! Both ends of the calls between replicas: greetings and snapshots.

use std::{sync::Arc, time::Duration};

use bytes::Bytes;
use prost::Message;
use tokio::{task::spawn_blocking, time::timeout};

use crate::{
    Transport,
    consensus::Shipment,
    disk::Snapshots,
    driver::Input,
    shared::Shared,
    wire::{Chunk, Greeting, Request},
};

const CHUNK_BYTES: usize = 4 << 20;
const GREETING_LIMIT: Duration = Duration::from_secs(3);
const CHUNK_LIMIT: Duration = Duration::from_secs(30);

async fn call(
    transport: &dyn Transport,
    to: &str,
    request: Request,
    limit: Duration,
) -> Result<Bytes, String> {
    let answer = timeout(limit, transport.call(to, request.encode_to_vec().into())).await;
    answer.map_err(|_| format!("no answer within {limit:?}"))?
}

pub(crate) async fn greet(transport: &dyn Transport, peer: &str) -> Result<Greeting, String> {
    let answer = call(transport, peer, Request::default(), GREETING_LIMIT).await?;
    Greeting::decode(answer).map_err(|error| error.to_string())
}

/// Brings a snapshot to a peer, and returns what the driver has to know of it.
pub(crate) async fn ship(shared: &Shared, snapshots: Snapshots, shipment: Shipment) -> Input {
    let Shipment { group, index, to, address, batch } = shipment;
    let _turn = shared.shipping.acquire().await;
    let Ok(Ok(mut rest)) = spawn_blocking(move || snapshots.export(group, index)).await else {
        return Input::Unreadable { group, to };
    };
    let mut offset = 0;
    while !rest.is_empty() {
        let data = rest.split_to(rest.len().min(CHUNK_BYTES));
        let (lineage, batch) = (batch.lineage, rest.is_empty().then(|| batch.clone()));
        let chunk = Some(Chunk { lineage, group: group.into(), index, offset, data, batch });
        if let Err(error) = call(&*shared.transport, &address, Request { chunk }, CHUNK_LIMIT).await {
            tracing::warn!("replica {address} did not take the snapshot of group {group}: {error}");
            return Input::Shipped { group, to, arrived: false };
        }
        offset += CHUNK_BYTES as u64;
    }
    Input::Shipped { group, to, arrived: true }
}

pub(crate) async fn answer(shared: &Arc<Shared>, request: Bytes) -> Result<Bytes, String> {
    let request = Request::decode(request).map_err(|error| error.to_string())?;
    if shared.is_stopping() {
        return Err("the replica stops".into());
    }
    let identity = shared.state().identity.clone().ok_or("the replica has not opened its data directory")?;
    let Some(chunk) = request.chunk else {
        let members = shared.state().members.iter().map(|member| member.address.clone()).collect();
        return Ok(Greeting { identity, peers: shared.config.peers.clone(), members }.encode_to_vec().into());
    };
    if chunk.lineage != identity.lineage || chunk.group >= identity.groups {
        return Err("the replica is no member of this group".into());
    }
    let shared = shared.clone();
    let receive = move || {
        let _turn = shared.receiving.lock();
        Snapshots(identity.home(&shared.config)).receive(&chunk).map_err(|error| error.to_string())?;
        let told = chunk.batch.is_none_or(|batch| shared.tell(Input::Batch(batch, None)));
        told.then(Bytes::new).ok_or_else(|| "the replica does not run".to_owned())
    };
    spawn_blocking(receive).await.map_err(|error| error.to_string())?
}
