import { once } from 'node:events';

import { parseEvent, type WireEvent } from '@aepkit/envelope';
import { openSpool } from '@aepkit/spool';
import { buildWire, tempDir } from '@aepkit/testkit';
import fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { httpTransport } from '../../src/http.js';
import type { Transport } from '../../src/index.js';
import { spoolTransport, type SpoolTransportOptions } from '../../src/spool.js';
import { collect } from '../support.js';

type Refusal = readonly [status: number, body: object] | undefined;

const GATEWAY: Refusal = [400, { error: 'Bad Request' }];
const FAST = { minBackoffMs: 1, maxBackoffMs: 1 };
const signal = new AbortController().signal;
const range = (length: number): string[] => Array.from({ length }, (_, index) => String(index));
const oneSession = (length: number): string[] => range(length).map((index) => `a-${index}`);

/** An endpoint that records the subjects of the Events that it accepts. */
function endpoint(refuse: (batch: readonly WireEvent[], request: number) => Refusal) {
  const accepted: (string | undefined)[] = [];
  let requests = 0;
  const transport = httpTransport({
    url: 'http://127.0.0.1:1',
    async fetch(_url, init) {
      const lines = (init.body as string).trim().split('\n');
      const batch = lines.map((line) => parseEvent(line));
      const [status, body] = refuse(batch, (requests += 1)) ?? [202, {}];
      if (status === 202) accepted.push(...batch.map(({ event }) => event.subject));
      return Response.json(body, { status });
    },
  });
  return { accepted, transport, requests: () => requests };
}

const refusing = (subjects: readonly string[]) => (batch: readonly WireEvent[]) =>
  batch.some(({ event }) => subjects.includes(event.subject ?? ''))
    ? ([400, { error: 'unknown-order' }] as const)
    : undefined;

async function fill(path: string, subjects: readonly string[]): Promise<void> {
  const lines = subjects.map((subject, seq) => ({
    text: buildWire({ subject, seq, id: subject, session: subject.split('-')[0]! }).json,
  }));
  await (await openSpool({ path, fsync: false })).append(lines);
}

async function open(options: SpoolTransportOptions) {
  const transport = await spoolTransport({ ...FAST, fsync: false, onError() {}, ...options });
  onTestFinished(() => transport.close());
  return transport;
}

/** Each sends Events with these subjects, and returns the number of those that were rejected. */
const SENDERS = {
  async emitter({ transport }: ReturnType<typeof endpoint>, subjects: string[], batch: number) {
    const { emitter } = collect({ transport, ...FAST, maxBatchEvents: batch, onLoss() {} });
    const session = await emitter.session();
    for (const subject of subjects) session.emit('progress.status', { subject });
    expect(await emitter.close()).toMatchObject({ done: true });
    return emitter.stats().lost.rejected;
  },
  async spool({ transport }: ReturnType<typeof endpoint>, subjects: string[], batch: number) {
    await using dir = await tempDir();
    await fill(dir.path, subjects);
    const onRejected = vi.fn();
    const spool = await open({ path: dir.path, transport, maxBatchEvents: batch, onRejected });
    await expect.poll(() => spool.pending(), { interval: 1, timeout: 20_000 }).toBe(0);
    await spool.close();
    return onRejected.mock.calls.length;
  },
};

describe.each(Object.entries(SENDERS))('%s', (name, send) => {
  const batches = fc.constantFrom(1, 3, 500);

  it(`${name} loses and repeats nothing, however long a gateway answers 400`, async () => {
    const requests = fc.nat(25);
    await fc.assert(
      fc.asyncProperty(fc.nat(2), requests, batches, async (from, length, batch) => {
        const server = endpoint((_, n) => (n > from && n <= from + length ? GATEWAY : undefined));
        expect(await send(server, range(10), batch)).toBe(0);
        expect(server.accepted.toSorted()).toEqual(range(10));
      }),
      { numRuns: 20 },
    );
  });

  it(`${name} drops only the Events that an app refuses with its own 400, and keeps the order`, async () => {
    await fc.assert(
      fc.asyncProperty(fc.subarray(range(9)), batches, async (bad, batch) => {
        const server = endpoint(refusing(bad));
        expect(await send(server, range(10), batch)).toBe(bad.length);
        expect(server.accepted).toEqual(range(10).filter((subject) => !bad.includes(subject)));
      }),
      { numRuns: 20 },
    );
  });

  it.each([1, 500])(
    `${name} gets past a long run of refused Events, in batches of %i`,
    async (batch) => {
      const server = endpoint(refusing(range(60)));
      expect(await send(server, range(64), batch)).toBe(60);
      expect(server.accepted).toEqual(['60', '61', '62', '63']);
    },
  );

  it(`${name} drops three Events at most for one lucky request in an outage`, async () => {
    const server = endpoint((_, request) => (request === 30 || request > 70 ? undefined : GATEWAY));
    expect(await send(server, oneSession(100), 500)).toBe(3);
  });

  it(`${name} drops nothing on the strength of an acceptance before another outage`, async () => {
    let luckyAt = Infinity;
    const server = endpoint(([first], request) => {
      if (first?.event.subject === 'a-1') luckyAt = Math.min(luckyAt, request);
      if (request === luckyAt || request > luckyAt + 2) return undefined;
      return request === luckyAt + 1 ? [503, {}] : GATEWAY;
    });
    expect(await send(server, oneSession(3), 500)).toBe(0);
  });

  it.each([7, 8, 9, 10])(
    `${name} keeps the order and its batches after %i requests got a 400`,
    async (count) => {
      const server = endpoint((_, request) => (request <= count ? GATEWAY : undefined));
      await send(server, oneSession(100), 500);
      expect(server.accepted).toEqual(oneSession(100));
      expect(server.requests()).toBeLessThan(count + 6);
    },
  );

  it(`${name} drops a refused Event at the end of a batch whose others were accepted`, async () => {
    const server = endpoint(refusing(['3']));
    expect(await send(server, range(4), 500)).toBe(1);
  });

  it(`${name} takes invalid-event as a verdict, also for an Event that tests the endpoint`, async () => {
    const server = endpoint((batch) =>
      batch[0]?.event.subject === '1' ? [400, { error: 'invalid-event' }] : refusing(['0'])(batch),
    );
    expect(await send(server, range(3), 1)).toBe(2);
    expect(server.accepted).toEqual(['2']);
  });
});

it('a lone Event that gets a 400 stays queued until another shows who is at fault', async () => {
  const server = endpoint(refusing(['bad']));
  const { emitter } = collect({ transport: server.transport, ...FAST, onLoss() {} });
  const session = await emitter.session();
  session.emit('progress.status', { subject: 'before' });
  await emitter.flush();
  session.emit('progress.status', { subject: 'bad' });
  await expect.poll(server.requests).toBeGreaterThan(3);
  const issue = { code: 'bad-request' };
  expect(await emitter.flush({ timeoutMs: 0 })).toMatchObject({ left: 1, lost: 0, issue });
  session.emit('progress.status', { subject: 'after' });
  expect(await emitter.close()).toMatchObject({ done: true, lost: 1 });
  expect(server.accepted).toEqual(['before', 'after']);
});

it('an Event of another session tests the endpoint first', async () => {
  const server = endpoint((_, request) => (request === 1 ? GATEWAY : undefined));
  const { emitter } = collect({ transport: server.transport, ...FAST, maxBatchEvents: 1 });
  const [a, b] = [await emitter.session(), await emitter.session()];
  a.emit('progress.status', { subject: 'a-0' });
  a.emit('progress.status', { subject: 'a-1' });
  b.emit('progress.status', { subject: 'b-0' });
  await emitter.close();
  expect(server.accepted).toEqual(['b-0', 'a-0', 'a-1']);
});

it('a single flush gets a spool past the refused Events at its start', async () => {
  await using dir = await tempDir();
  await fill(dir.path, oneSession(21));
  const { transport, accepted } = endpoint(refusing(oneSession(20)));
  const spool = await open({ path: dir.path, transport, onRejected() {} });
  await expect(spool.flush({ signal })).rejects.toThrow('unknown-order');
  expect([accepted, spool.pending()]).toEqual([['a-20'], 0]);
  await spool.close();
});

it("a failed turn's Events reach the spool before its error, although the endpoint hangs", async () => {
  await using dir = await tempDir();
  const transport: Transport = {
    send: (_, options) => once(options.signal, 'abort').then(() => undefined),
  };
  const spool = await open({
    path: dir.path,
    transport,
    directTimeoutMs: 60_000,
    minBackoffMs: 60_000,
    maxBackoffMs: 60_000,
  });
  const session = await collect({ transport: spool }).emitter.session();
  await session.run('go', () => Promise.reject(new Error('no'))).catch(() => undefined);
  await expect.poll(() => spool.pending()).toBe(2);
  await spool.close();
});

describe('a taken session in a spool', () => {
  const taken =
    (...sessions: string[]) =>
    (batch: readonly WireEvent[]): Refusal => {
      const index = batch.findIndex(({ event }) => sessions.includes(event.session ?? ''));
      return index < 0 ? undefined : [409, { error: 'session-taken', index }];
    };

  /** Starts a process on the spool, and returns what it has delivered and left. */
  async function start(path: string, sessions: string[], more: object = {}) {
    const { transport, accepted } = endpoint(taken(...sessions));
    const spool = await open({ path, transport, maxBatchEvents: 2, ...more });
    const code = await spool.flush({ signal }).catch((error: { code: string }) => error.code);
    await spool.close();
    return { accepted, left: spool.pending(), code };
  }

  it('a taken session holds up no others, and arrives in order once its token is back', async () => {
    await using dir = await tempDir();
    await fill(dir.path, ['a-0', 'b-0', 'c-0', 'a-1', 'b-1', 'c-1', 'a-2']);
    const code = 'session-taken';
    expect(await start(dir.path, ['a', 'b'])).toEqual({ accepted: ['c-0', 'c-1'], left: 5, code });
    await fill(dir.path, ['b-2', 'a-3']);
    const accepted = ['b-0', 'b-1', 'b-2'];
    expect(await start(dir.path, ['a'])).toEqual({ accepted, left: 4, code });
    expect(await start(dir.path, [])).toEqual({ accepted: ['a-0', 'a-1', 'a-2', 'a-3'], left: 0 });
  });

  it('Events that were set aside outlast an outage at the next start', async () => {
    await using dir = await tempDir();
    await fill(dir.path, ['a-0']);
    await start(dir.path, ['a']);
    const { transport, accepted } = endpoint((_, request) => (request < 3 ? [503, {}] : undefined));
    const spool = await open({ path: dir.path, transport });
    await spool.send([buildWire({ subject: 'a-1', session: 'a' })], { signal });
    await expect.poll(() => accepted).toEqual(['a-0', 'a-1']);
    await spool.close();
  });

  it('what is set aside stays within maxBytes, and the rest is reported', async () => {
    await using dir = await tempDir();
    await fill(dir.path, ['a-0', 'a-1', 'a-2', 'b-0']);
    const onRejected = vi.fn();
    const outcome = await start(dir.path, ['a'], { maxBytes: 4096, onRejected });
    expect(outcome).toMatchObject({ accepted: ['b-0'], left: 2 });
    expect(onRejected.mock.calls).toMatchObject([[1, { code: 'session-taken' }]]);
  });
});
