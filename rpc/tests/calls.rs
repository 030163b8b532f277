//! Calls over real connections: who gets through, and how much.

#![allow(clippy::unwrap_used)] // helpers of tests, which clippy does not know as such

use std::future::{pending, ready};
use std::time::{Duration, SystemTime};

use futures_util::{StreamExt, stream};
use identity::{Authority, Credentials, Files, Hub, Principal, tls};
use rpc::{Caller, Channel, Code, Router, Status, Streaming};
use tokio::net::{TcpListener, TcpStream};

const WHO: &str = "/test.Test/Who";
const ECHO: &str = "/test.Test/Echo";
const OPEN: &str = "/test.Test/Open";
const DEADLINE: Duration = Duration::from_secs(120);

fn authority() -> (String, String) {
    Authority::make("test", SystemTime::now()).unwrap()
}

/// Of distributor, translator and operator, made so many years ago.
fn files(fleet: &str, authority: &(String, String), years: u64) -> [Files; 3] {
    let now = SystemTime::now() - Duration::from_secs(years * 365 * 86_400);
    let hub = Hub { fleet: Some(fleet.into()), authority: Some(authority.clone()), now, ..Hub::default() };
    let [principals @ .., _] = hub.complete(Default::default()).unwrap();
    principals
}

fn fleet(fleet: &str, authority: &(String, String), years: u64) -> [Credentials; 3] {
    files(fleet, authority, years).map(|files| Credentials::new(files).unwrap())
}

async fn server(credentials: &Credentials) -> String {
    let router = Router::new()
        .unary(WHO, Principal::is_translator, |caller: Caller, ()| ready(Ok(caller.principal.to_string())))
        .streaming(ECHO, Principal::is_translator, |_, requests: Streaming<String>| ready(Ok(requests)))
        .anonymous(OPEN, |_: String| ready(Ok(())));
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    tokio::spawn(rpc::serve(listener, credentials.clone(), router, pending()));
    address
}

async fn who(channel: &Channel) -> Result<String, Code> {
    channel.unary(WHO, ()).await.map_err(|status: Status| status.code())
}

#[tokio::test]
async fn a_method_is_for_its_role_and_sizes_go_by_who_calls() {
    let ours = authority();
    let [distributor, translator, operator] = fleet("a", &ours, 0);
    let address = format!("https://{}", server(&distributor).await);
    let channel = Channel::new(&address, &translator);
    assert_eq!(who(&channel).await.unwrap(), "translator");
    let large = "x".repeat(5 << 20);
    let mut echoes = channel.streaming::<_, String>(ECHO, stream::iter([large.clone()])).await.unwrap();
    assert!(echoes.message().await.unwrap() == Some(large));
    assert_eq!(who(&Channel::new(&address, &operator)).await, Err(Code::PermissionDenied));

    let nobody =
        Channel::anonymous(&address, "a", tls::anonymous(tls::certificates(&ours.0).unwrap()).unwrap());
    assert_eq!(who(&nobody).await, Err(Code::Unauthenticated));
    nobody.unary::<_, ()>(OPEN, "x".repeat(4000)).await.unwrap();
    assert_eq!(nobody.unary::<_, ()>(OPEN, "x".repeat(5000)).await.unwrap_err().code(), Code::OutOfRange);
}

#[tokio::test]
async fn a_client_of_another_authority_or_fleet_or_time_is_refused() {
    let ours = authority();
    let address = server(&fleet("a", &ours, 0)[0]).await;
    let cases = [
        ("a", &ours, 0, true),
        ("a", &authority(), 0, false),
        ("b", &ours, 0, false),
        ("a", &ours, 6, false),
    ];
    for (id, signer, years, is_served) in cases {
        // Each trusts the server, so that it is the server that refuses.
        let issued = identity::Issued { authorities: ours.0.clone(), ..fleet(id, signer, years)[1].issued() };
        let channel = Channel::anonymous(&address, "a", tls::client(&issued).unwrap());
        assert_eq!(who(&channel).await.is_ok(), is_served, "{id} {years}");
    }
}

#[tokio::test]
async fn only_a_distributor_of_the_fleet_is_spoken_to() {
    let ours = authority();
    let [_, translator, operator] = fleet("a", &ours, 0);
    for stranger in [&operator, &fleet("b", &ours, 0)[0], &fleet("a", &authority(), 0)[0]] {
        let channel = Channel::new(&server(stranger).await, &translator);
        let status = channel.unary::<_, ()>(OPEN, String::new()).await.unwrap_err();
        assert!(
            status.code() == Code::Unauthenticated && status.message().contains("no distributor"),
            "{status}"
        );
    }
}

#[tokio::test]
async fn new_connections_take_new_credentials_and_open_ones_stay() {
    let ours = authority();
    let [distributor, translator, _] = fleet("a", &ours, 0);
    let address = server(&distributor).await;
    let (open, new) = (Channel::new(&address, &translator), Channel::new(&address, &translator));
    who(&open).await.unwrap();
    distributor.replace(files("a", &ours, 6)[0].clone()).unwrap();
    who(&open).await.unwrap();
    assert_eq!(who(&new).await, Err(Code::Unavailable));
    distributor.replace(files("a", &ours, 0)[0].clone()).unwrap();
    who(&new).await.unwrap();
}

#[tokio::test]
async fn a_link_that_falls_silent_ends_its_calls() {
    let [distributor, translator, _] = fleet("a", &authority(), 0);
    let mut far = TcpStream::connect(server(&distributor).await).await.unwrap();
    let link = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let channel = Channel::new(&link.local_addr().unwrap().to_string(), &translator);
    let call = tokio::spawn(channel.streaming::<String, String>(ECHO, stream::pending()));
    let (mut near, _) = link.accept().await.unwrap();
    let mut answers = tokio::select! {
        answers = call => answers.unwrap().unwrap(),
        _ = tokio::io::copy_bidirectional(&mut near, &mut far) => panic!("the link closed"),
    };
    assert!(tokio::time::timeout(DEADLINE, answers.next()).await.unwrap().unwrap().is_err());
    // The server closes its side, too.
    let _ = tokio::time::timeout(DEADLINE, tokio::io::copy(&mut far, &mut tokio::io::sink())).await.unwrap();
}
