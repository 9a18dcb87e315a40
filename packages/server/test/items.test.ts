// Whatever one package reads, every other one takes. Half of this test is that it compiles, so it
// must not convert or cast an item.
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { compileFilter } from '@aepkit/attr-match';
import { postEvents } from '@aepkit/binding-http/client';
import { followJsonl, JsonlWriter, readJsonl } from '@aepkit/binding-jsonl';
import { type Source, streamEvents } from '@aepkit/binding-sse';
import { readStream } from '@aepkit/binding-sse/client';
import { acceptSocket } from '@aepkit/binding-ws';
import { decodeMessage, openSocket } from '@aepkit/binding-ws/client';
import { connect } from '@aepkit/client';
import { connect as connectHttp } from '@aepkit/client/http';
import type { Sendable } from '@aepkit/envelope';
import { type EventLog, memoryLog } from '@aepkit/hub';
import { openFileLog } from '@aepkit/log-jsonl';
import { createRedactor } from '@aepkit/redaction';
import { ReplayBuffer, type Replayed } from '@aepkit/replay-buffer';
import { gate } from '@aepkit/taxonomy';
import { buildSession, tempDir } from '@aepkit/testkit';
import { assert, describe, expect, expectTypeOf, it, onTestFinished } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';

import { createServer } from '../src/index.js';

const HELLO = { role: 'both', identity: { agent: 'demo' } } as const;
const EVENTS = buildSession(2, { first: 5, capture: 'full', data: { text: 'open-sesame' } });
const LINES = EVENTS.map(({ json }) => `${json}\n`).join('');
/** With nothing that a reader has added. */
const ITEMS = EVENTS.map((wire) => ({ type: 'event', ...wire }));
/** Resuming from here runs into `MARKER`. */
const from = [{ session: 's1', epoch: 0, seq: 1 }];
const MARKER = { type: 'exhausted', session: 's1', epoch: 0, seq: 5 };

async function serve(events: EventLog = memoryLog()) {
  const aep = createServer({ events, anonymousCeiling: 'full' });
  onTestFinished(aep.close);
  return aep.listen(0);
}

async function serveEvents() {
  const url = await serve();
  await postEvents(`${url}/events`, EVENTS);
  return url;
}

async function createFolder() {
  const { path, remove } = await tempDir();
  onTestFinished(remove);
  return path;
}

async function writeEvents() {
  const path = join(await createFolder(), 'events.jsonl');
  await writeFile(path, LINES);
  return path;
}

/** Reads up to the last Event, since some streams stay open. */
async function take<T extends { type: string }>(reader: AsyncIterable<T>): Promise<T[]> {
  const items: T[] = [];
  for await (const item of reader) {
    items.push(item);
    if (items.filter(({ type }) => type === 'event').length === EVENTS.length) break;
  }
  return items;
}

async function readSocket(url: string) {
  const peer = await openSocket(new WebSocket(url), HELLO);
  await peer.subscribe({ from });
  return take(peer);
}

function readServer(url: string) {
  return Array.fromAsync(readStream(`${url}/stream`, { from: 'all', live: false }));
}

const streamReaders = {
  async readStream() {
    return Array.fromAsync(readStream(`${await serveEvents()}/stream`, { from, live: false }));
  },
  openSocket: async () => readSocket(`${await serveEvents()}/socket`),
  async 'the WebSocket client'() {
    await using client = connect(await serveEvents(), HELLO);
    return await take(client.subscribe({ from }).items());
  },
  async 'the HTTP client'() {
    await using client = connectHttp(await serveEvents());
    return await Array.fromAsync(client.subscribe({ from, live: false }).items());
  },
  ReplayBuffer() {
    const buffer = new ReplayBuffer();
    for (const wire of EVENTS) buffer.admit(wire);
    return take(buffer.follow(from));
  },
};

const readers = {
  ...streamReaders,
  readJsonl: async () => take(readJsonl(createReadStream(await writeEvents()))),
  followJsonl: async () => take(followJsonl(await writeEvents(), { from: 'start' })),
  decodeMessage: () => Promise.resolve(EVENTS.map(({ json }) => decodeMessage(json))),
};

type Item = Awaited<ReturnType<(typeof readers)[keyof typeof readers]>>[number];
type ItemOf<Type> = Extract<Item, { type: Type }>;

/** Each returns what comes out at the other end. */
type Writers<Type> = Record<string, (items: ItemOf<Type>[]) => Promise<Item[]>>;

const streamWriters: Writers<'event' | 'exhausted'> = {
  streamEvents(items) {
    const url = 'http://localhost/stream';
    return take(readStream(url, { fetch: () => streamEvents(new Request(url), () => items) }));
  },
  async acceptSocket(items) {
    const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
    onTestFinished(() => server.close());
    server.on('connection', (socket) => void acceptSocket(socket, { source: () => items }));
    await once(server, 'listening');
    const address = server.address();
    assert(typeof address === 'object');
    return readSocket(`ws://127.0.0.1:${address?.port}`);
  },
};

const writers: Writers<'event'> = {
  async postEvents(items) {
    const url = await serve();
    await postEvents(`${url}/events`, items);
    return readServer(url);
  },
  async openSocket(items) {
    const url = await serve();
    await using peer = await openSocket(new WebSocket(`${url}/socket`), HELLO);
    await peer.send(items);
    return await readServer(url);
  },
  async 'the WebSocket client'(items) {
    const url = await serve();
    await using client = connect(url, HELLO);
    await client.send(items);
    return await readServer(url);
  },
  async 'the HTTP client'(items) {
    const url = await serve();
    await using client = connectHttp(url);
    await client.send(items);
    return await readServer(url);
  },
  "a ReplayBuffer's store"(items) {
    const buffer = new ReplayBuffer();
    for (const item of items) buffer.admit(item);
    return take(buffer.follow('all'));
  },
  "a ReplayBuffer's live follower"(items) {
    const buffer = new ReplayBuffer();
    const follower = buffer.follow();
    for (const item of items) buffer.admit(item);
    return take(follower);
  },
  async memoryLog(items) {
    const log = memoryLog();
    await log.append(items);
    return readServer(await serve(log));
  },
  async openFileLog(items) {
    const log = await openFileLog({ path: await createFolder() });
    onTestFinished(() => log.close());
    await log.append(items);
    return readServer(await serve(log));
  },
};

describe.each(Object.entries(readers))('the items of %s', (name, read: () => Promise<Item[]>) => {
  const readEvents = async () => (await read()).filter((item) => item.type === 'event');

  it.each(Object.entries(streamWriters))('go into %s, with any gap marker', async (_, write) => {
    const items = (await read()).filter((one) => one.type === 'event' || one.type === 'exhausted');
    expect(await write(items)).toEqual(name in streamReaders ? [MARKER, ...ITEMS] : ITEMS);
  });

  it.each(Object.entries(writers))('go into %s', async (_, write) => {
    expect(await write(await readEvents())).toEqual(ITEMS);
  });

  it('go into a JsonlWriter', async () => {
    const path = join(await createFolder(), 'copy.jsonl');
    await using writer = new JsonlWriter({ path });
    await writer.append(await readEvents());
    expect(await readFile(path, 'utf8')).toBe(LINES);
  });

  it('can be filtered, redacted and gated', async () => {
    const items = await readEvents();
    const filter = compileFilter({ id: EVENTS[1]!.event.id });
    const redactor = createRedactor({ secretValues: ['open-sesame'] });
    expect(items.map(({ event }) => filter.matches(event))).toEqual([false, true]);
    for (const item of items) {
      expect(JSON.stringify(redactor.value(item.event))).not.toContain('open-sesame');
      expect(JSON.stringify(gate(item, 'none'))).not.toContain('open-sesame');
    }
  });
});

it("the items that a writer can't pass on don't compile", () => {
  type Accepted<T> = T extends unknown ? ((() => T[]) extends Source<T> ? T : never) : never;
  expectTypeOf<Accepted<Item>['type']>().toEqualTypeOf<'event' | 'exhausted' | 'withheld'>();
  expectTypeOf<Accepted<Replayed>['type']>().toEqualTypeOf<'exhausted'>();

  type Sent<T> = T extends Sendable<T> ? T : never;
  expectTypeOf<Sent<Item>['type']>().toEqualTypeOf<'event'>();
  expectTypeOf<Sent<Replayed>>().toBeNever();
});
