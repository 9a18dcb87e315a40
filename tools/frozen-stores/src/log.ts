// What every durable log is filled with, and the ways to read it.
import type { SubscriptionStatus } from '@aepkit/client';
import { connect, type PositionStore } from '@aepkit/client/http';
import { parseEvent, type WireEvent } from '@aepkit/envelope';
import type { EventLog } from '@aepkit/hub';
import { createServer } from '@aepkit/server';

import {
  AGENT,
  EARLY_LINES,
  ERASED_LINE,
  HEARTBEAT,
  LATE_LINES,
  LIVE_LINES,
  STEERED_LINES,
  toLine,
} from './events.ts';
import { aep, type Home } from './home.ts';

/** A log, which is used either by a server or as a library. */
export interface Log {
  readonly home: Home;
  /** Starts a server that also has the subscription model. */
  serve(): Promise<AsyncDisposable & { readonly url: string }>;
  open(): Promise<EventLog & { close(): Promise<void> }>;
}

export interface FrozenLog {
  /** It owns the sessions, and may do anything. */
  readonly token: string;
  /** It may only send. */
  readonly otherToken: string;
  /** The text of every Event of {@link AGENT} that has a session, in the log's order. */
  readonly events: readonly string[];
  /** How many of them each reader had handled when it saved its place. */
  readonly handled: Readonly<Record<'tail' | 'subscription' | 'client' | 'onEvent', number>>;
  /** The replay of a session that has had commands. */
  readonly steered: readonly string[];
  /** The text that the client has passed to `saveCursor`. */
  readonly bookmark: string;
  /** The offset of a loss that an upstream has reported. */
  readonly loss: number | undefined;
  /** The log's `names`, if it had that member. */
  readonly names?: Readonly<Record<string, string>> | undefined;
  /** The replay of a session that has been erased, if the log could do that. */
  readonly erased?: readonly string[] | undefined;
}

const NAMES = { 'mail/0': 'A NUL \0, half a pair \ud83d and 日本語', 'größe 😀': '' };

/** The flags of the two readers that keep a file. */
export const TAIL = ['--state', 'readers/tail.json'];
export const SUBSCRIPTION = ['--state', 'readers/subscription.json', '--delivery', 'replayable'];

/** The files that {@link fillLog} leaves in the home folder, apart from the log. */
export const LOG_PATHS = ['data/tokens', 'data/plugin-state', 'readers'];

export async function fillLog(log: Log): Promise<FrozenLog> {
  const { home } = log;
  const createToken = async (...args: string[]): Promise<string> =>
    (await aep(home, ['access', 'create-token', ...args])).join('');
  const token = await createToken('builder', '--scope', 'emit', 'observe', 'control');
  const otherToken = await createToken('stranger', '--scope', 'emit');

  const loss = await withLog(log, async (events) => {
    await events.append(STEERED_LINES.map((line) => parseEvent(line)));
    await events.missed({ session: 'lost', epoch: 0, seq: 5 });
    return await events.findLoss(0);
  });

  const names = await withLog(log, saveNames);
  const erased = await withLog(log, eraseSession);

  let bookmark = '';
  {
    await using server = await log.serve();
    const reader = { home, url: server.url, token };
    await send(reader, [...EARLY_LINES, HEARTBEAT]);
    await tail(reader, [...TAIL, '--no-follow']);
    await tail(reader, [...SUBSCRIPTION, '--count', '2']);

    // Once the client has a cursor for the early Events, the live ones go into its bookmark.
    const hasCursor = Promise.withResolvers<undefined>();
    const reading = readWithClient(reader, EARLY_LINES.length + LIVE_LINES.length, {
      saveCursor(text) {
        bookmark = text;
        if (/^\S+$/.test(text)) hasCursor.resolve(undefined);
      },
    });
    await hasCursor.promise;
    await send(reader, LIVE_LINES);
    await reading;
  }

  const ownLine = toLine('own', 0);
  await withLog(log, (events) => readWithOnEvent(events, 1, [parseEvent(ownLine)]));

  await using server = await log.serve();
  const reader = { home, url: server.url, token };
  // The repeat is stored in some logs, but must never be replayed.
  await send(reader, [...LATE_LINES, ...LIVE_LINES.slice(0, 1)]);

  const live = EARLY_LINES.length + LIVE_LINES.length;
  return {
    token,
    otherToken,
    events: [...EARLY_LINES, ...LIVE_LINES, ownLine, ...LATE_LINES],
    handled: { tail: EARLY_LINES.length, subscription: 2, client: live, onEvent: live + 1 },
    steered: await tailSteered(reader),
    bookmark,
    loss,
    names,
    erased,
  };
}

async function saveNames({ names }: EventLog): Promise<FrozenLog['names']> {
  if (names === undefined) return undefined;
  for (const [name, text] of Object.entries({ ...NAMES, deleted: 'gone' })) {
    await names.compareAndSet(name, undefined, text);
  }
  await names.compareAndSet('deleted', 'gone', undefined);
  return NAMES;
}

async function eraseSession(events: EventLog): Promise<FrozenLog['erased']> {
  if (events.erase === undefined) return undefined;
  await events.append([parseEvent(ERASED_LINE)]);
  await events.erase('erased');
  return await readErased(events);
}

export async function readErased(events: EventLog): Promise<string[]> {
  const chunks = await Array.fromAsync(events.replay({ type: 'all' }, events.offset()));
  return chunks
    .flat()
    .flatMap((step) => (step.type === 'event' ? step.wire : []))
    .filter(({ event }) => event.session === 'erased')
    .map(({ json }) => json);
}

export async function withLog<T>(log: Log, use: (events: EventLog) => Promise<T>): Promise<T> {
  const events = await log.open();
  try {
    return await use(events);
  } finally {
    await events.close();
  }
}

interface Caller {
  readonly url: string;
  readonly token: string;
}

/** Posts lines exactly as they are. Rejects with the server's answer if it refuses them. */
export async function send({ url, token }: Caller, lines: readonly string[]): Promise<void> {
  const response = await fetch(`${url}/events`, {
    method: 'POST',
    headers: {
      authorization: `Bearer ${token}`,
      'aep-version': '0.1',
      'content-type': 'application/x-ndjson',
    },
    body: lines.join('\n'),
  });
  const answer = await response.text();
  if (!response.ok) throw new Error(`${response.status} ${answer}`);
}

export function tail(
  { home, url, token }: Caller & { readonly home: Home },
  flags: readonly string[],
  agent = AGENT,
): Promise<string[]> {
  const args = ['tail', '--url', url, '--agent', agent, '--capture', 'full', '--json', ...flags];
  return aep(home, args, { AEP_TOKEN: token });
}

export function tailSteered(reader: Caller & { readonly home: Home }): Promise<string[]> {
  return tail(reader, ['--no-follow', '--session', 'steered'], 'scribe');
}

/**
 * Returns the ids of a client's next Events, and `gap` for each gap. It keeps no positions, so only
 * its bookmark counts.
 */
export async function readWithClient(
  { url, token }: Caller,
  count: number,
  store: Pick<PositionStore, 'loadCursor' | 'saveCursor'>,
): Promise<string[]> {
  await using client = connect(url, { token });
  const done = new AbortController();
  const positions = {
    load: () => [],
    save: () => undefined,
    loadCursor: () => undefined,
    ...store,
  };
  const options = { from: 'all', filter: { agent: AGENT }, signal: done.signal } as const;
  const ids: string[] = [];
  const onStatus = ({ type }: SubscriptionStatus): void => {
    if (type === 'gap') ids.push(type);
  };
  for await (const { id } of client.subscribe({ ...options, positions, onStatus })) {
    if (ids.push(id) >= count) done.abort();
  }
  return ids;
}

/** Returns the ids of the next Events for `onEvent`, in no particular order. */
export async function readWithOnEvent(
  events: EventLog,
  count: number,
  toAppend: readonly WireEvent[],
): Promise<string[]> {
  const ids: string[] = [];
  const done = Promise.withResolvers<string[]>();
  const server = createServer({
    events,
    logger: { ...console, error: done.reject },
    onEvent({ agent, id }) {
      if (agent === AGENT && ids.push(id) === count) done.resolve(ids);
    },
  });
  await events.append(toAppend);
  return await done.promise.finally(() => server.close());
}
