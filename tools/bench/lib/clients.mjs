// Compares clients of one relay. They take turns in this process, so its time isn't counted.
import { inTurns, size } from '@aepkit/bench-kit';
import { createId } from '@aepkit/envelope';

import { createOutputs, eventText } from './events.mjs';
import { startProgram } from './program.mjs';

const ROUNDS = size(9, 1);
const WARM_UP_ROUNDS = size(4, 0);
const SESSIONS = 8;
const BATCH_EVENTS = 100;

export const POST_HEADERS = { 'content-type': 'application/x-ndjson', 'aep-version': '0.1' };

export async function startRelay() {
  const { port, stop } = await startProgram('relay', { AEP_LOCAL_READ: 'full' });
  return { url: `http://127.0.0.1:${port}`, stop };
}

/** Returns the processor time per Event of each round function by its name, in microseconds. */
export async function measure(events, sides) {
  const rounds = Object.values(sides);
  await inTurns(WARM_UP_ROUNDS, events, rounds);
  const times = await inTurns(ROUNDS, events, rounds);
  return Object.fromEntries(Object.keys(sides).map((name, at) => [name, times[at].cpu / 1000]));
}

/** Returns the JSON of Events whose sessions take turns, and a filter for those sessions. */
export function createTraffic({ hasText }) {
  const output = hasText ? createOutputs() : undefined;
  const session = Array.from(
    { length: SESSIONS },
    (_, index) => `0f4c9d2e-5b1a-4c55-9d0e-3f7f6a1b2c${Number(hasText)}${index}`,
  );
  const lines = Array.from({ length: size(hasText ? 2000 : 10_000, 16) }, (_, index) =>
    eventText(Math.floor(index / SESSIONS), {
      id: createId(),
      session: session[index % SESSIONS],
      result: output?.(),
    }),
  );
  return { lines, filter: { session } };
}

/**
 * Fills the relay, and returns a function that measures readers of all of it. A reader takes the
 * filter and a callback for each parsed Event, and resolves to a function that closes it.
 */
export async function prepareReplay({ url }, options) {
  const { lines, filter } = createTraffic(options);
  for (let at = 0; at < lines.length; at += BATCH_EVENTS) {
    const body = lines.slice(at, at + BATCH_EVENTS).join('\n');
    const response = await fetch(`${url}/events`, { method: 'POST', headers: POST_HEADERS, body });
    if (!response.ok) throw new Error(await response.text());
  }
  const toRound = (open) => async () => {
    const { promise, resolve } = Promise.withResolvers();
    let count = 0;
    const close = await open(filter, (event) => {
      if (event.seq !== undefined) count += 1;
      if (count === lines.length) resolve();
    });
    await promise;
    await close();
  };
  return (readers) => measure(lines.length, mapValues(readers, toRound));
}

/** Starts a loop over a reader. If that throws, the benchmark fails. */
export function drain(items, onItem) {
  void (async () => {
    for await (const item of items) onItem(item);
  })();
}

/** Records the tasks of senders, which take an array of Event objects and await its receipt. */
export async function compareSenders({ compare }, senders) {
  const template = JSON.parse(eventText(0, { session: 'sent' }));
  let seq = 0;
  const createEvent = () => ({ ...template, id: `e${1e8 + seq}`, seq: seq++ });
  for (const [task, length, requests] of [
    ['Send single Events', 1, size(400, 2)],
    ['Send batches of 100', BATCH_EVENTS, size(20, 1)],
  ]) {
    const toRound = (send) => async () => {
      for (let sent = 0; sent < requests; sent += 1) {
        await send(Array.from({ length }, createEvent));
      }
    };
    const { ours, ...peers } = await measure(length * requests, mapValues(senders, toRound));
    compare(task, { unit: 'µs of CPU', ours, peers });
  }
}

function mapValues(object, change) {
  return Object.fromEntries(Object.entries(object).map(([name, value]) => [name, change(value)]));
}
