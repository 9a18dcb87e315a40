use weida_broker::{Broker, BrokerConfig};

use crate::*;

/// Handles each message of an endpoint in the background. Endpoints have no trait in common.
macro_rules! for_each {
    ($endpoint:expr, $next:ident, |$message:ident| $handle:expr) => {
        let endpoint = $endpoint;
        tokio::spawn(async move {
            while let Ok($message) = endpoint.$next().await {
                $handle;
            }
        });
    };
}

pub struct Server {
    listener: Listener,
    publisher: Publisher,
    broker: &'static Broker,
}

impl Server {
    pub fn new(runtime: &Runtime) -> Result<Self> {
        let listener = runtime.listener();
        for path in ["/read", "/echo", "/header", "/who", "/reject", "/ignore", "/hang"] {
            for_each!(listener.replier(path)?, accept, |it| tokio::spawn(answer(path, it)));
        }
        for_each!(listener.respondent("/survey")?, accept, |it| tokio::spawn(answer("/read", it)));
        for_each!(listener.puller("/pull")?, recv, |it| receive(it).await);
        for_each!(listener.bus("/bus", client::tls())?, recv, |it| receive(it).await);
        for_each!(listener.pair("/pair")?, recv, |it| receive(it).await);
        for_each!(listener.puller("/watch")?, recv, |it| {
            note("started");
            receive(it).await
        });
        let broker = keep(Broker::new(&listener, BrokerConfig::with_queues(["/jobs"]))?);
        tokio::spawn(broker.serve());
        Ok(Self { publisher: listener.publisher("/news")?, listener, broker })
    }

    pub async fn bind(&self, place: &str) -> Result<String> {
        let Ok(socket) = place.parse() else {
            keep(self.listener.bind_unix(place)?);
            return Ok(format!("weida+unix://{}", place.replace('/', "%2F")));
        };
        let identity = identity().map_or_else(Identity::generate, Ok)?;
        let fingerprint = identity.fingerprint()?;
        let mut tls = ServerTls::new(identity);
        if let Ok(client) = env::var("WEIDA_CLIENT") {
            tls = tls.require_client(Trust::pin(client.parse().unwrap()));
        }
        let binding = keep(self.listener.bind_quic(socket, tls).await?);
        Ok(format!("weida://{fingerprint}@{}", binding.local_addr()))
    }

    pub async fn run(&self, words: &[&str]) -> Result<String> {
        match *words {
            ["subscribers"] => return Ok(self.publisher.subscriber_count().to_string()),
            ["queue"] => {
                let stats = self.broker.stats("/jobs").unwrap();
                return Ok(format!("{} waiting, {} unsettled", stats.messages, stats.unsettled));
            }
            ["publish", topic, body] => {
                self.publisher.publish(topic, payload(body))?;
            }
            ["publish-bursts", body, bursts, size, pause_ms] => {
                for _ in 0..number(bursts) {
                    for _ in 0..number(size) {
                        self.publisher.publish("t", payload(body))?;
                    }
                    tokio::time::sleep(Duration::from_millis(number(pause_ms) as u64)).await;
                }
            }
            ["publish-stream", topic, chunks] => {
                let mut out = self.publisher.open(topic);
                for _ in 0..number(chunks) {
                    out.write_within(vec![b'x'; CHUNK_BYTES], TIMEOUT).await?;
                }
                out.finish();
            }
            _ => panic!("unknown command {words:?}"),
        }
        Ok(String::new())
    }
}

async fn answer(path: &str, mut request: IncomingRequest) -> Result<()> {
    let mut input = request.take_body();
    if path == "/reject" {
        request.refuse(ErrorCode::Rejected).await;
        return Ok(());
    }
    if path == "/echo" {
        let mut out = request.reply(TransferMeta::default()).await?;
        tokio::io::copy_buf(&mut BufReader::with_capacity(CHUNK_BYTES, input), &mut out).await?;
        return out.finish().map(drop);
    }

    let (body, _) = read(&mut input).await?;
    let meta = input.meta();
    let text = match path {
        "/ignore" => return Ok(()),
        "/hang" => {
            note("started");
            request.canceled().await;
            note("aborted");
            return Ok(());
        }
        "/who" => meta.peer.as_ref().unwrap().to_string(),
        "/header" => format!(
            "{} {} {}",
            meta.topic.as_deref().unwrap(),
            meta.content_type.as_deref().unwrap(),
            meta.trace.unwrap().to_traceparent()
        ),
        _ => body,
    };
    let mut out = request.reply(TransferMeta::default()).await?;
    out.write_all(text.as_bytes()).await?;
    out.finish().map(drop)
}
