// Reads the monitor's change stream. Browsers only allow six connections per origin, so one
// leader tab reads it and broadcasts to the others.
import { sseReader } from '@aepkit/binding-sse/internal/client';
import type { Changes } from '@aepkit/model/api';
import { delay, systemTimers } from '@aepkit/utils';
import { backoffMs } from '@aepkit/utils/http';

import {
  appliedRevision,
  applyUpdate,
  type Connection,
  connection,
  loadAll,
  needsPairing,
  tick,
} from './live.js';
import { preferences } from './preferences.js';
import { api, getSource } from './source.js';

const BACKOFF = { minMs: 500, maxMs: 10_000 };
const MAX_MESSAGE_BYTES = 64 * 1024 ** 2;
/** A hidden tab disconnects after this long, unless notifications are on. */
const HIDDEN_TIMEOUT_MS = 60_000;
/** The stream's idle timeout. The monitor sends a heartbeat every 15 seconds. */
const IDLE_TIMEOUT_MS = 40_000;

/** Messages go from the leader to the other tabs, except for `retry`, which goes to the leader. */
type Message =
  | { readonly update: Changes }
  | { readonly connection: Connection }
  | { readonly reload: true }
  | { readonly retry: true };

let channel: BroadcastChannel | undefined;
/** Aborted to skip the rest of the reconnect delay. */
let backoff = new AbortController();

/** Tells the leader tab to reconnect immediately. */
export function retryNow(): void {
  channel?.postMessage({ retry: true });
  backoff.abort();
}

/** Keeps the signals in live.ts up to date while the page is open. */
export function followChanges(): void {
  setInterval(tick, 1000);
  const tabs = new BroadcastChannel(getSource().name());
  channel = tabs;
  // The other tabs have to be refused too, before a phone's tunnel closes.
  needsPairing.subscribe((isRefused) => {
    if (isRefused) tabs.postMessage({ reload: true });
  });
  let stream = connect(tabs);
  let timer: ReturnType<typeof setTimeout> | undefined;
  const onVisibilityChange = (): void => {
    clearTimeout(timer);
    if (!document.hidden && stream.signal.aborted) stream = connect(tabs);
    if (document.hidden && !preferences.value.notify) {
      timer = setTimeout(() => stream.abort(), HIDDEN_TIMEOUT_MS);
    }
  };
  document.addEventListener('visibilitychange', onVisibilityChange);
  onVisibilityChange();
}

/** Follows the leader tab, and takes over when there isn't one. Abort the result to disconnect. */
function connect(tabs: BroadcastChannel): AbortController {
  const controller = new AbortController();
  tabs.addEventListener('message', ({ data }) => void receive(data as Message), {
    signal: controller.signal,
  });
  const firstLoad = loadAll();
  firstLoad.then(
    () => {
      connection.value = { live: true, since: Date.now() };
    },
    () => undefined,
  );
  const read = (): Promise<void> => readForAllTabs(tabs, firstLoad, controller.signal);
  // Web Locks are only available in secure contexts.
  if ('locks' in navigator) {
    navigator.locks.request(tabs.name, { signal: controller.signal }, read).catch(() => undefined);
  } else {
    void read();
  }
  return controller;
}

async function receive(message: Message): Promise<void> {
  if ('retry' in message) backoff.abort();
  else if ('reload' in message) await loadAll().catch(() => undefined);
  else if ('update' in message) await applyUpdate(message.update);
  // The leader keeps repeating that it's live, which shouldn't cause a re-render each time.
  else if (!message.connection.live || !connection.value.live) {
    connection.value = message.connection;
  }
}

/** Reads the stream until `stop` aborts. After a reconnect, every tab reloads its data. */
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
      // `failures` is only 0 on the first attempt, since every disconnect increments it.
      await (failures === 0 ? firstLoad : loadAll());
      if (failures > 0) tabs.postMessage({ reload: true });
      for await (const messages of streamMessages(stop)) {
        // Repeat the status for tabs that were opened later. If such a tab's first load failed,
        // `tick` won't retry until it gets this message.
        await broadcast({ connection: { live: true, since: Date.now() } });
        failures = 0;
        for (const data of messages) await broadcast({ update: JSON.parse(data) as Changes });
      }
    } catch {
      // Every failure is handled the same way: report it below, back off and reconnect.
    }
    if (isStopped()) return;
    // Repeat it for a tab whose reload has failed.
    if (needsPairing.value) tabs.postMessage({ reload: true });

    const retryMs = backoffMs(failures, BACKOFF);
    const since = connection.value.live ? Date.now() : connection.value.since;
    await broadcast({ connection: { live: false, since, hasFailed: true } });
    backoff = new AbortController();
    await delay(systemTimers, retryMs, AbortSignal.any([stop, backoff.signal]));
  }
}

/** Yields the updates in each chunk, or none for a heartbeat. The first one arrives immediately. */
async function* streamMessages(stop: AbortSignal): AsyncGenerator<string[], void> {
  const timeout = new AbortController();
  const withTimeout = <T>(promise: Promise<T>): Promise<T> => {
    const timer = setTimeout(() => timeout.abort(), IDLE_TIMEOUT_MS);
    return promise.finally(() => clearTimeout(timer));
  };
  const signal = AbortSignal.any([stop, timeout.signal]);
  const opening = api.send('GET /api/changes', { after: appliedRevision }, { signal });
  const response = await withTimeout(opening);

  const reader = response.body?.getReader();
  const messages: string[] = [];
  const parse = sseReader(MAX_MESSAGE_BYTES, {
    onMessage: (data) => messages.push(data),
    onDamage: () => timeout.abort(),
  });
  try {
    while (reader !== undefined) {
      const { done, value } = await withTimeout(reader.read());
      if (done) return;
      parse(value);
      yield messages.splice(0);
    }
  } finally {
    // Close the connection even if the consumer throws.
    timeout.abort();
  }
}
