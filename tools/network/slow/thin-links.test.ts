// A crowd of slow readers on a collector with the heap that Node takes in a container of 512 MB.
import { connect as connectTcp, type Socket } from 'node:net';

import { connect } from '@aepkit/client/http';
import {
  buildSession,
  buildWire,
  clientFrame,
  httpRequest,
  launchNode,
  reservePort,
  tempDir,
  upgradeRequest,
} from '@aepkit/testkit';
import { startNats } from '@aepkit/testkit/nats';
import { startPostgres } from '@aepkit/testkit/postgres';
import { needsNats, needsPostgres } from '@aepkit/testkit/stores';
import { expect, it, onTestFinished } from 'vitest';

import { COLLECTOR, NATS_PLUGIN, token } from '../test/integration/cluster.js';

const READERS = 1000;
const EVENTS = 2000;
const BYTES_PER_SECOND = 100_000;
const AUTHORIZATION = `Bearer ${token}`;
const MARK = '"id":"thin-';

/** Each returns the variables that lead a collector to the store. */
const STORES = {
  files: async () => ({}),
  async PostgreSQL() {
    needsPostgres();
    const postgres = await startPostgres();
    onTestFinished(postgres.remove);
    return { AEP_STORE: postgres.url, PGPASSWORD: postgres.password };
  },
  async JetStream() {
    needsNats();
    const nats = await startNats();
    onTestFinished(nats.remove);
    return { AEP_STORE: nats.url };
  },
};

/** The ways to subscribe, as a query and as the members of a `subscribe` frame. */
const LIVE = ['', {}] as const;
const REPLAYS = [
  ['from=all&aepkit.cursor=', { from: 'all', 'aepkit.cursor': '' }],
  ['from=all', { from: 'all' }],
  [
    `from=${encodeURIComponent('[{"session":"s1","epoch":0,"seq":0}]')}`,
    { from: [{ session: 's1', epoch: 0, seq: 0 }] },
  ],
] as const;

/** Reads raw bytes at the pace of a thin link, and checks that the Events come in order. */
class Reader {
  next = 1;
  fault: string | undefined;
  readonly #socket: Socket;
  readonly #isWebSocket: boolean;
  #allowance = 0;
  #rest = '';

  constructor(port: number, isWebSocket: boolean, [query, members]: readonly [string, object]) {
    const headers = [`Authorization: ${AUTHORIZATION}`];
    this.#isWebSocket = isWebSocket;
    this.#socket = connectTcp(port, '127.0.0.1');
    this.#socket.on('data', (chunk: Buffer) => this.#take(chunk));
    this.#socket.on('error', () => undefined);
    this.#socket.on('close', () => (this.fault ??= this.isDone ? undefined : 'disconnected'));
    onTestFinished(() => void this.#socket.destroy());
    if (!isWebSocket) {
      this.#socket.write(httpRequest(`GET /stream?capture=full&${query}`, headers));
      return;
    }
    this.#socket.write(upgradeRequest('/socket', headers));
    this.#socket.once('data', () => {
      this.#socket.write(clientFrame('{"type":"hello","versions":["0.1"],"role":"consumer"}'));
      const frame = { type: 'subscribe', id: 's', capture: 'full', ...members };
      this.#socket.write(clientFrame(JSON.stringify(frame)));
    });
  }

  get isDone(): boolean {
    return this.next > EVENTS;
  }

  tick(): void {
    this.#allowance = Math.min(this.#allowance, 0) + BYTES_PER_SECOND;
    if (this.#allowance > 0) this.#socket.resume();
  }

  /** It doesn't parse frames, so it can't tell when a pong is due. */
  pong(): void {
    if (this.#isWebSocket && this.#socket.writable) {
      this.#socket.write(clientFrame('', { opcode: 10 }));
    }
  }

  #take(chunk: Buffer): void {
    this.#allowance -= chunk.length;
    if (this.#allowance <= 0) this.#socket.pause();
    const text = this.#rest + chunk.toString('latin1');
    let end = 0;
    for (let at = text.indexOf(MARK); at >= 0; at = text.indexOf(MARK, end)) {
      const quote = text.indexOf('"', at + MARK.length);
      if (quote < 0) break;
      const seq = Number(text.slice(at + MARK.length, quote));
      if (seq !== this.next) this.fault ??= `got ${seq} instead of ${this.next}`;
      this.next = seq + 1;
      end = quote;
    }
    this.#rest = text.slice(Math.max(end, text.length - 2 * MARK.length));
    if (this.isDone) this.#socket.destroy();
  }
}

it.for(['files', 'PostgreSQL', 'JetStream'] as const)(
  'readers on thin links all finish, while a fast reader and a sender carry on: %s',
  { timeout: 1_800_000 },
  async (store) => {
    const dir = await tempDir();
    onTestFinished(dir.remove);
    const port = await reservePort();
    const url = `http://127.0.0.1:${port}`;
    const collector = launchNode(COLLECTOR, {
      args: ['--plugins', NATS_PLUGIN, '--data', dir.file('data'), '--port', String(port)],
      env: {
        ...(await STORES[store]()),
        HOME: dir.path,
        AEP_TOKEN: token,
        NODE_OPTIONS: '--max-old-space-size=256',
      },
    });
    onTestFinished(async () => void (await collector.stop('SIGKILL')));
    await collector.output(/ready/);
    const headers = {
      authorization: AUTHORIZATION,
      'aep-version': '0.1',
      'content-type': 'application/x-ndjson',
    };
    async function post(events: readonly { json: string }[]): Promise<void> {
      const body = events.map(({ json }) => `${json}\n`).join('');
      const response = await fetch(`${url}/events`, { method: 'POST', headers, body });
      expect(response.status, await response.text()).toBe(202);
    }
    const countSubscriptions = async () =>
      /^aep_subscriptions (\d+)/m.exec(
        await (await fetch(`${url}/metrics`, { headers })).text(),
      )![1];

    const readers: Reader[] = [];
    const pace = setInterval(() => readers.forEach((reader) => reader.tick()), 1000);
    const pongs = setInterval(() => readers.forEach((reader) => reader.pong()), 30_000);
    onTestFinished(() => [pace, pongs].forEach(clearInterval));
    await post(buildSession(1));
    while (readers.length < READERS / 4) {
      readers.push(new Reader(port, readers.length % 2 > 0, LIVE));
    }
    await expect.poll(countSubscriptions, { timeout: 60_000 }).toBe(String(readers.length));
    const data = { tool: { name: 'read', call_id: 'c' }, args: { text: '→ a line\n'.repeat(300) } };
    const events = Array.from({ length: EVENTS }, (_, i) =>
      buildWire({ id: `thin-${i + 1}`, seq: i + 1, capture: 'full', data }),
    );
    for (let at = 0; at < EVENTS; at += 100) await post(events.slice(at, at + 100));
    while (readers.length < READERS) {
      readers.push(new Reader(port, readers.length % 2 > 0, REPLAYS[readers.length % 3]!));
    }

    const haveStarted = () => readers.every(({ next, fault }) => next > 1 || fault !== undefined);
    await expect.poll(haveStarted, { timeout: 600_000 }).toBe(true);
    await using client = connect(url, { token });
    const fast = client.subscribe({ from: 'all', live: false, filter: { session: 's1' } });
    expect(await Array.fromAsync(fast)).toHaveLength(EVENTS + 1);
    expect(readers.filter(({ isDone }) => isDone).length).toBeLessThan(READERS / 2);

    let seq = 0;
    const countReading = async () => {
      await post([buildWire({ session: 'other', seq: seq++ })]);
      return readers.filter(({ isDone, fault }) => !isDone && fault === undefined).length;
    };
    const faults: unknown[] = [];
    const poll = () =>
      countReading().catch((error: unknown) => {
        faults.push(error);
        return 0;
      });
    await expect.poll(poll, { interval: 500, timeout: 1_700_000 }).toBe(0);
    faults.push(...readers.flatMap(({ fault }) => fault ?? []));
    expect(faults, collector.stderr().slice(-2000)).toEqual([]);
  },
);
