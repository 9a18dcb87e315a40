//! A peer on weida's Rust crates. ../../peers.mjs describes how it's controlled.
mod client;
mod server;

use std::env;
use std::sync::Mutex;
use std::time::Duration;

use tokio::io::{AsyncBufReadExt, AsyncReadExt, BufReader};
use weida::*;

const CHUNK_BYTES: usize = 65_536;
const MAX_TEXT_BYTES: usize = 500;
const TIMEOUT: Duration = Duration::from_secs(60);

static SEEN: Mutex<Vec<String>> = Mutex::new(Vec::new());

fn note(text: impl Into<String>) {
    SEEN.lock().unwrap().push(text.into());
}

/// Keeps an endpoint open until the process exits.
fn keep<T>(value: T) -> &'static T {
    Box::leak(Box::new(value))
}

fn number(text: &str) -> usize {
    text.parse().unwrap()
}

fn payload(body: &str) -> Vec<u8> {
    body.strip_prefix('@').map_or_else(|| body.into(), |bytes| vec![b'x'; number(bytes)])
}

fn identity() -> Option<Identity> {
    env::var("WEIDA_KEY").ok().map(Identity::from_pem_file)
}

/// The reverse of `payload`. Also returns the length.
async fn read(from: &mut IncomingTransfer) -> Result<(String, u64)> {
    let mut bytes = Vec::with_capacity(MAX_TEXT_BYTES);
    let start = from.take(MAX_TEXT_BYTES as u64).read_to_end(&mut bytes).await?;
    if start < MAX_TEXT_BYTES {
        return Ok((String::from_utf8_lossy(&bytes).into(), start as u64));
    }
    let mut rest = BufReader::with_capacity(CHUNK_BYTES, from);
    let length = start as u64 + tokio::io::copy_buf(&mut rest, &mut tokio::io::sink()).await?;
    Ok((format!("@{length}"), length))
}

/// Notes a message, and returns its length.
async fn record(message: &mut IncomingTransfer) -> u64 {
    let (body, length) = read(message).await.unwrap_or(("aborted".into(), 0));
    match message.meta().topic.as_deref() {
        None | Some("") => note(body),
        Some(topic) => note(format!("{topic}={body}")),
    }
    length
}

/// Reports every level that the sender asked for.
async fn report(message: IncomingTransfer, offset: u64) -> Result<()> {
    let Some(mut reporter) = message.reporter() else { return Ok(()) };
    for level in reporter.levels().to_vec() {
        reporter.report(level, offset).await?;
    }
    reporter.finish().await
}

async fn receive(mut message: IncomingTransfer) {
    let length = record(&mut message).await;
    report(message, length).await.ok();
}

fn create_key(file: &str) -> Result<String> {
    let identity = Identity::generate()?;
    std::fs::write(file, identity.to_pem()?)?;
    Ok(identity.fingerprint()?.to_string())
}

async fn run() -> Result<()> {
    let mut config = RuntimeConfig::default();
    if env::var("WEIDA_DEDUPLICATE").is_ok() {
        config.guarantees.deduplication = Deduplication::Bounded;
        config.guarantees.dedup_window_ms = Some(5000);
    }
    let runtime = Runtime::new(config)?;
    let mut client = client::Client::default();
    let mut server = None;
    let mut lines = BufReader::new(tokio::io::stdin()).lines();
    while let Some(line) = lines.next_line().await? {
        let words: Vec<_> = line.split(' ').collect();
        let result = match (&words[..], &server) {
            (["seen"], _) => Ok(SEEN.lock().unwrap().join(" ")),
            (["count"], _) => Ok(SEEN.lock().unwrap().len().to_string()),
            (["key", file], _) => create_key(file),
            (["exit"], _) => {
                println!("ok {}", runtime.drain(TIMEOUT).await.outstanding == 0);
                break;
            }
            (["serve", place], _) => {
                server.insert(server::Server::new(&runtime)?).bind(place).await
            }
            (words, Some(server)) => server.run(words).await,
            (words, None) => client.run(&runtime, words).await,
        };
        match result {
            Ok(text) => println!("ok {text}"),
            Err(error) => println!("error {error:?}"),
        }
    }
    Ok(())
}

fn main() -> Result<()> {
    // One thread, like Node.js, since the benchmark compares processor time.
    tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(run())
}
