use futures_util::future::join_all;
use proto::Partition;
use store::EventLog;
use store::jetstream::Settings;

use super::{Bed, settled};

async fn refuses(bed: &Bed, change: impl Fn(&mut Settings), remedy: &str) {
    let before = bed.api("STREAM.NAMES").await;
    let error = bed.provision(change).await.unwrap_err();
    assert!(error.to_string().contains(remedy), "{error}");
    assert_eq!(bed.api("STREAM.NAMES").await, before);
}

#[tokio::test]
async fn several_provision_at_once_and_later_settings_are_migrated_or_refused() {
    let Some(bed) = Bed::start(3, "").await else { return };
    refuses(&bed, |settings| settings.replicas = 5, "add servers").await;
    let logs = join_all((0..4).map(|_| bed.log())).await;
    refuses(&bed, |settings| settings.partitions = 2, "ask for 1").await;
    refuses(&bed, |settings| settings.fleet = "other".into(), "account of its own").await;
    let streams = bed.provision(|settings| settings.history = 4).await.unwrap();
    assert_eq!(bed.api("STREAM.INFO.FLEET_0").await["config"]["max_msgs_per_subject"], 5);
    let identity = streams.log(Partition(0)).await.unwrap().identity();
    assert!(logs.iter().all(|log| log.identity() == identity));
    settled(|| streams.bucket("tokens")).await.unwrap().create("a", "1".into()).await.unwrap();
    assert_eq!(streams.bucket("tokens").await.unwrap().get("a").await.unwrap().unwrap(), "1");
}

#[tokio::test]
async fn unsuitable_servers_are_refused_with_the_remedy() {
    let Some(mut bed) = Bed::start(1, "jetstream { store_dir: DIR, max_file_store: 2GB }").await else {
        return;
    };
    refuses(&bed, |_| (), "set `sync_interval: always`").await;
    refuses(&bed, |settings| settings.system = None, "system account").await;
    refuses(&bed, |settings| settings.system = Some(bed.hub.clone()), "system account").await;
    bed.settings.allow_unsafe_sync = true;
    refuses(&bed, |settings| settings.replicas = 3, "add servers").await;
    refuses(&bed, |settings| settings.partitions = 0, "choose from 1").await;
    refuses(&bed, |settings| settings.partitions = 8, "max_file_store").await;
    bed.log().await;
    let Some(bed) = Bed::start(1, "jetstream: false").await else { return };
    assert!(bed.provision(|_| ()).await.unwrap_err().to_string().contains("has no JetStream"));
}
