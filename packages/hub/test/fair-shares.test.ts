import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { MAX_NAME_LENGTH } from '../src/check-batch.js';
import { createHub, createRouter, type Hub, memoryLog } from '../src/index.js';
import { MAX_LINE_TURNS } from '../src/replay/turns.js';
import { commandOf, peer } from './router/support.js';
import { EVERYTHING, POST, settle, TestSink } from './support.js';

const connect = (hub: Hub, name: string, sink = new TestSink()) =>
  hub.connect({ sink, principal: { ...EVERYTHING, name } });

/** Subscribes until the hub refuses, and returns how many it accepted. */
function fill(subscribe: (id: string) => unknown): number {
  let count = 0;
  expect(() => {
    for (; count < 1000; count++) subscribe(`s${count}`);
  }).toThrow('too many or too large');
  return count;
}

it.each(['id', 'source', 'session', 'agent'])('an overlong %s is refused', async (name) => {
  const hub = createHub();
  const sized = (length: number) => buildWire({ [name]: 'aep://'.padEnd(length, 'x') });
  await hub.ingest([sized(MAX_NAME_LENGTH)], POST);
  await expect(hub.ingest([buildWire(), sized(MAX_NAME_LENGTH + 1)], POST)).rejects.toMatchObject({
    code: 'limit-exceeded',
    index: 1,
  });
});

it("one sender's large filters leave room for another's, and are given back", () => {
  const hub = createHub();
  const filter = { value: { subject: 'x'.repeat(60_000) } };
  const flood = connect(hub, 'kim');
  const accepted = fill((id) => flood.subscribe({ id, filter }));
  expect(() => connect(hub, 'kim').subscribe({ id: 's', filter })).toThrow('limit-exceeded');
  const other = connect(hub, 'ada');
  other.subscribe({ id: 's', filter });
  other.unsubscribe('s');
  flood.close();
  const again = connect(hub, 'kim');
  expect(fill((id) => again.subscribe({ id, filter }))).toBe(accepted);
});

it('positions count against their sender only until they have been replayed', async () => {
  const connection = connect(createHub(), 'kim');
  const from = { value: [{ session: 'x'.repeat(1_000_000), epoch: 0, seq: 0 }] };
  const accepted = fill((id) => connection.subscribe({ id, from }));
  await expect.poll(() => connection.subscribe({ id: `s${accepted}`, from })).toBeDefined();
});

it("a sender's replays beyond the limit wait for its earlier ones, but nobody else's do", async () => {
  const log = memoryLog();
  let reads = 0;
  const endless = { next: () => new Promise<never>(() => (reads += 1)) };
  const hub = createHub({
    events: { ...log, replay: () => ({ [Symbol.asyncIterator]: () => endless }) },
  });
  const cursor = log.cursor();
  await hub.ingest([buildWire()], POST);
  const replay = async (name: string, request = {}) => {
    const connection = connect(hub, name);
    const before = reads;
    connection.subscribe({ id: 's', from: 'all', ...request });
    await settle();
    return { connection, hasStarted: reads > before };
  };

  const first = await replay('kim');
  for (let count = 1; count < MAX_LINE_TURNS; count++) await replay('kim');
  const waiting = [await replay('kim'), await replay('kim'), await replay('kim')];
  expect(reads).toBe(MAX_LINE_TURNS);
  expect(await replay('ada')).toMatchObject({ hasStarted: true });
  expect(await replay('kim', { cursor })).toMatchObject({ hasStarted: true });
  reads = 0;
  waiting[0]!.connection.close();
  first.connection.close();
  await settle();
  expect(reads).toBe(1);
});

it("consumers that don't read hold up no other replay of their sender", async () => {
  const hub = createHub();
  await hub.ingest([buildWire()], POST);
  const stalled = { write: () => false, drained: () => new Promise(() => undefined) };
  const sinks = Array.from({ length: MAX_LINE_TURNS }, () =>
    Object.assign(new TestSink(), stalled),
  );
  const reader = new TestSink();
  for (const sink of [...sinks, reader]) {
    connect(hub, 'kim', sink).subscribe({ id: 's', from: 'all' });
  }
  await settle();
  expect(reader.ids).toHaveLength(1);
});

it('a command that is too large for a log in memory is not delivered', async () => {
  const log = memoryLog(new ReplayBuffer({ maxBytes: 10_000 }));
  const hub = createHub({ events: log, commands: createRouter() });
  const agent = peer();
  hub.connect({ sink: new TestSink(), principal: agent.principal, peer: agent });
  const from = { principal: agent.principal, via: 'connection', connection: agent } as const;
  await hub.ingest([buildWire()], from);
  const command = commandOf({ data: { reason: 'x'.repeat(10_000) } });
  await expect(hub.ingest([command], from)).rejects.toThrow("doesn't fit");
  expect(agent.got).toEqual([]);
});
