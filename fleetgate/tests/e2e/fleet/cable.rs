//! The network between an agent and its hub, to be cut.

use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

/// While it is cut nothing passes, and nobody learns of it.
#[derive(Default)]
pub(super) struct Cable(watch::Sender<bool>);

impl Cable {
    /// Addresses that lead to these, with commas between them.
    pub(super) async fn to(&self, addresses: Vec<String>) -> String {
        let mut near = Vec::new();
        for address in addresses {
            let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
            let (far, is_cut) = (address.trim_start_matches("nats://").to_owned(), self.0.subscribe());
            near.push(address.replace(&far, &listener.local_addr().unwrap().to_string()));
            tokio::spawn(async move {
                while let Ok((stream, _)) = listener.accept().await {
                    tokio::spawn(forward(stream, far.clone(), is_cut.clone()));
                }
            });
        }
        near.join(",")
    }

    pub(super) fn cut(&self, is_cut: bool) {
        self.0.send_replace(is_cut);
    }
}

/// What was under way at a cut comes late.
async fn forward(mut near: TcpStream, far: String, mut is_cut: watch::Receiver<bool>) -> std::io::Result<()> {
    let mut far = TcpStream::connect(far).await?;
    near.set_nodelay(true).and_then(|()| far.set_nodelay(true))?;
    let mut copying = std::pin::pin!(tokio::io::copy_bidirectional(&mut near, &mut far));
    while is_cut.wait_for(|is_cut| !is_cut).await.is_ok() {
        tokio::select! {
            biased;
            _ = is_cut.changed() => {}
            _ = &mut copying => break,
        }
    }
    Ok(())
}
