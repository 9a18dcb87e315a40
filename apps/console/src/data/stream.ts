// Reads the collector's stream of changes. Browsers allow six connections to one address, so one
// tab reads it and tells the other tabs.
import type { Changes } from '@aepkit/api';
import { delay, systemTimers } from '@aepkit/utils';

import {
  appliedRevision,
  applyUpdate,
  type Connection,
  connection,
  loadAll,
  tick,
} from './live.js';
import { preferences } from './preferences.js';
import { api, getSource } from './source.js';

const MIN_RETRY_MS = 500;
const MAX_RETRY_MS = 10_000;
/** A hidden page closes the stream after this time, unless notifications are on. */
const HIDDEN_MS = 60_000;
/**
 * After this silence the stream counts as broken. The collector sends a sign of life every 15
 * seconds.
 */
const SILENCE_MS = 40_000;

/** Sent by the tab that reads the stream to the others. Only `retry` goes the other way. */
type Message =
  | { readonly update: Changes }
  | { readonly connection: Connection }
  | { readonly reload: true }
  | { readonly retry: true };

let channel: BroadcastChannel | undefined;
/** Aborting it ends the wait before the next attempt to connect. */
let backoff = new AbortController();

/** Tries to reconnect without waiting, in whichever tab reads the stream. */
export function retryNow(): void {
  channel?.postMessage({ retry: true });
  backoff.abort();
}

/** Keeps the signals of live.ts up to date while the page is open. */
export function followChanges(): void {
  setInterval(tick, 1000);
  const tabs = new BroadcastChannel(getSource().name());
  channel = tabs;
  let stream = connect(tabs);
  let timer: ReturnType<typeof setTimeout> | undefined;
  const onVisibilityChange = (): void => {
    clearTimeout(timer);
    if (!document.hidden && stream.signal.aborted) stream = connect(tabs);
    if (document.hidden && !preferences.value.notify) {
      timer = setTimeout(() => stream.abort(), HIDDEN_MS);
    }
  };
  document.addEventListener('visibilitychange', onVisibilityChange);
  onVisibilityChange();
}

/**
 * Listens to the tab that reads the stream, and takes over if there is none. Abort the result to
 * disconnect.
 */
function connect(tabs: BroadcastChannel): AbortController {
  const stop = new AbortController();
  tabs.addEventListener('message', ({ data }) => void receive(data as Message), {
    signal: stop.signal,
  });
  const firstLoad = loadAll();
  firstLoad.then(
    () => {
      connection.value = { live: true, since: Date.now() };
    },
    () => undefined,
  );
  const read = (): Promise<void> => readForAllTabs(tabs, firstLoad, stop.signal);
  // Only pages that are local or encrypted have locks.
  if ('locks' in navigator) {
    navigator.locks.request(tabs.name, { signal: stop.signal }, read).catch(() => undefined);
  } else {
    void read();
  }
  return stop;
}

async function receive(message: Message): Promise<void> {
  if ('retry' in message) backoff.abort();
  else if ('reload' in message) await loadAll().catch(() => undefined);
  else if ('update' in message) await applyUpdate(message.update);
  // The message that the stream is live repeats, and must not draw the page each time.
  else if (!message.connection.live || !connection.value.live) {
    connection.value = message.connection;
  }
}

/** Reads the stream until `stop`. After a break, all tabs load everything again. */
async function readForAllTabs(
  tabs: BroadcastChannel,
  firstLoad: Promise<void>,
  stop: AbortSignal,
): Promise<void> {
  const broadcast = (message: Message): Promise<void> => {
    tabs.postMessage(message);
    return receive(message);
  };
  const isStopped = (): boolean => stop.aborted;
  for (let failures = 0; !isStopped(); failures += 1) {
    try {
      // Only the first attempt has 0 here: the loop adds one after each break, also if the stream
      // had worked.
      await (failures === 0 ? firstLoad : loadAll());
      if (failures > 0) tabs.postMessage({ reload: true });
      for await (const block of streamBlocks(stop)) {
        // Sent for each block, to reach tabs that were opened later. If the first load of such a
        // tab has failed, `tick` loads again only after this message.
        await broadcast({ connection: { live: true, since: Date.now() } });
        failures = 0;
        // A dot in the pattern would stop at U+2028, which JSON does not escape.
        const data = /\ndata: ([^\n]*)/.exec(block)?.[1];
        if (data !== undefined) await broadcast({ update: JSON.parse(data) as Changes });
      }
    } catch {
      // Whatever went wrong, the next attempt shows the latest state.
    }
    if (isStopped()) return;

    const pauseMs = Math.min(MAX_RETRY_MS, MIN_RETRY_MS * 2 ** failures);
    const since = connection.value.live ? Date.now() : connection.value.since;
    await broadcast({ connection: { live: false, since, hasFailed: true } });
    backoff = new AbortController();
    await delay(systemTimers, pauseMs, AbortSignal.any([stop, backoff.signal]));
  }
}

/**
 * Yields the blocks of the Server-Sent Events. A block is an update or a sign of life. The first
 * sign comes immediately.
 */
async function* streamBlocks(stop: AbortSignal): AsyncGenerator<string, void> {
  const silence = new AbortController();
  const withTimeout = <T>(waiting: Promise<T>): Promise<T> => {
    const timer = setTimeout(() => silence.abort(), SILENCE_MS);
    return waiting.finally(() => clearTimeout(timer));
  };
  const signal = AbortSignal.any([stop, silence.signal]);
  const opening = api.send('GET /api/changes', { after: appliedRevision }, { signal });
  const response = await withTimeout(opening);

  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  try {
    while (reader !== undefined) {
      const { done, value } = await withTimeout(reader.read());
      if (done) return;
      const blocks = (rest + value).split('\n\n');
      rest = blocks.pop() ?? '';
      yield* blocks;
    }
  } finally {
    // Closes the connection, also if the caller has left its loop with an error.
    silence.abort();
  }
}
