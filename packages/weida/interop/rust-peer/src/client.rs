use std::collections::HashMap;

use tokio::task::JoinSet;

use crate::*;

pub fn tls() -> ClientTls {
    let tls = ClientTls::new(Trust::by_address());
    match identity() {
        Some(identity) => tls.with_identity(identity),
        None => tls,
    }
}

#[derive(Default)]
pub struct Client {
    requesters: HashMap<String, &'static Requester>,
    pushers: HashMap<String, &'static Pusher>,
    abort: Option<Box<dyn FnOnce()>>,
}

impl Client {
    async fn requester(&mut self, runtime: &Runtime, url: &str) -> Result<&'static Requester> {
        if !self.requesters.contains_key(url) {
            let requester = runtime.requester(tls());
            requester.connect(url).await?;
            self.requesters.insert(url.into(), keep(requester));
        }
        Ok(self.requesters[url])
    }

    async fn pusher(&mut self, runtime: &Runtime, url: &str) -> Result<&'static Pusher> {
        if !self.pushers.contains_key(url) {
            let pusher = runtime.pusher(tls());
            pusher.connect(url).await?;
            self.pushers.insert(url.into(), keep(pusher));
        }
        Ok(self.pushers[url])
    }

    pub async fn run(&mut self, runtime: &Runtime, words: &[&str]) -> Result<String> {
        let mut meta = TransferMeta::default();
        match *words {
            ["request", url, body, ref header @ ..] => {
                if let [topic, content_type, traceparent] = *header {
                    let trace = TraceContext::parse_traceparent(traceparent).unwrap();
                    meta = meta.with_topic(topic).with_content_type(content_type).with_trace(trace);
                }
                let requester = self.requester(runtime, url).await?;
                let mut reply = requester.request_with(meta, &payload(body)).await?;
                let (text, _) = read(&mut reply).await?;
                let is_accepted = reply.meta().achieved == Some(Acknowledgement::Accepted);
                return Ok(if is_accepted { "accepted".into() } else { text });
            }
            ["requests", url, body, times, lanes] => {
                let requester = self.requester(runtime, url).await?;
                let bytes = keep(payload(body));
                repeat(times, lanes, move || async move {
                    read(&mut requester.request(bytes).await?).await.map(drop)
                })
                .await?;
            }
            ["pushes", url, body, times, lanes] => {
                let pusher = self.pusher(runtime, url).await?;
                let bytes = keep(payload(body));
                repeat(times, lanes, move || pusher.send(bytes)).await?;
            }
            ["stream", url, chunks] => {
                let (out, reply) = self.requester(runtime, url).await?.open(meta).await?;
                tokio::spawn(write_chunks(out, number(chunks)));
                return Ok(read(&mut reply.recv().await?).await?.0);
            }
            ["follow", url, body] => {
                let reply = self.requester(runtime, url).await?.request(&payload(body)).await?;
                let mut lines = BufReader::new(reply).lines();
                tokio::spawn(async move {
                    while let Ok(Some(line)) = lines.next_line().await {
                        note(line);
                    }
                });
            }
            ["start-request", url] => {
                let (out, reply) = self.requester(runtime, url).await?.open(meta).await?;
                out.finish()?;
                self.abort = Some(Box::new(|| drop(reply)));
            }
            ["start-push", url] => {
                let mut out = self.pusher(runtime, url).await?.open(meta).await?;
                out.write_all(b"half").await?;
                self.abort = Some(Box::new(|| out.cancel()));
            }
            ["abort"] => self.abort.take().unwrap()(),
            ["report", url, body, ref levels @ ..] => {
                let parse = |level: &&str| CursorLevel::from_wire(level.parse().unwrap()).unwrap();
                meta = meta.with_report(levels.iter().map(parse));
                let mut out = self.pusher(runtime, url).await?.open(meta).await?;
                let mut cursors = out.cursors().unwrap();
                out.write_all(&payload(body)).await?;
                out.finish()?;
                while cursors.changed().await.is_some() {}
                for (level, offset) in cursors.snapshot().iter() {
                    note(format!("{}:{offset}", level.to_wire()));
                }
            }
            ["subscribe", url, filter] => {
                let subscriber = subscribe(runtime, url, filter).await?;
                tokio::spawn(async move {
                    while let Ok(message) = subscriber.recv().await {
                        receive(message).await;
                    }
                });
            }
            ["consume", url, mode, ref credit @ ..] => {
                let credit = credit.first().map_or(1, |credit| number(credit) as u64);
                tokio::spawn(consume(subscribe(runtime, url, "").await?, mode.into(), credit));
            }
            ["survey", url, body] => {
                let surveyor = runtime.surveyor(tls());
                surveyor.connect(url).await?;
                let mut replies = surveyor.survey(&payload(body), TIMEOUT).await?;
                let reply = replies.next(MAX_TEXT_BYTES).await.ok_or(Error::NoReply)??;
                return Ok(String::from_utf8_lossy(&reply).into());
            }
            ["bus", url, body] => {
                let member = keep(keep(runtime.listener()).bus("/bus", tls())?);
                member.connect(url).await?;
                member.send(&payload(body)).await?;
            }
            ["pair", url, body] => {
                let pair = keep(runtime.pair(tls()));
                pair.connect(url).await?;
                pair.send(&payload(body)).await?;
            }
            _ => panic!("unknown command {words:?}"),
        }
        Ok(String::new())
    }
}

/// Sends so many times in each of several concurrent lanes.
async fn repeat<F>(
    times: &str,
    lanes: &str,
    send: impl Fn() -> F + Copy + Send + 'static,
) -> Result<()>
where
    F: Future<Output = Result<()>> + Send,
{
    let times = number(times);
    let lane = |_| async move {
        for _ in 0..times {
            send().await?;
        }
        Ok(())
    };
    JoinSet::from_iter((0..number(lanes)).map(lane)).join_all().await.into_iter().collect()
}

async fn write_chunks(mut out: OutgoingTransfer, count: usize) -> Result<Delivery> {
    let chunk = vec![b'x'; CHUNK_BYTES];
    for _ in 0..count {
        out.write_all(&chunk).await?;
    }
    out.finish()
}

async fn subscribe(runtime: &Runtime, url: &str, filter: &str) -> Result<Subscriber> {
    let subscriber = runtime.subscriber(tls());
    subscriber.connect(url).await?;
    subscriber.subscribe(filter).await?;
    Ok(subscriber)
}

async fn consume(subscriber: Subscriber, mode: String, credit: u64) -> Result<()> {
    let mut limit = credit;
    subscriber.grant("", limit).await?;
    loop {
        let mut job = subscriber.recv().await?;
        let length = record(&mut job).await;
        if mode == "hold" {
            keep(job);
            continue;
        }
        let is_released = mode == "release-first" && limit == credit;
        report(job, if is_released { 0 } else { length }).await?;
        limit += 1;
        subscriber.grant("", limit).await?;
    }
}
