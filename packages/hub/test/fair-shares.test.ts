import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { MAX_NAME_LENGTH } from '../src/check-batch.js';
import { createHub, createRouter, type Hub, memoryLog } from '../src/index.js';
import { MAX_REPLAYS } from '../src/replay-turns.js';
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
  const hub = createHub();
  await hub.ingest([buildWire()], POST);
  const replay = (name: string) => {
    const sink = new TestSink();
    // It never drains, so its replay never ends.
    Object.assign(sink, { drained: () => new Promise(() => undefined) });
    const write = sink.write.bind(sink);
    sink.write = (batch) => write(batch) && false;
    const connection = connect(hub, name, sink);
    connection.subscribe({ id: 's', from: 'all' });
    return { sink, connection };
  };
  const running = Array.from({ length: MAX_REPLAYS }, () => replay('kim'));
  const [gone, waiting, last, other] = [replay('kim'), replay('kim'), replay('kim'), replay('ada')];
  const received = () => [running.at(-1)!, waiting, last, other].map(({ sink }) => sink.ids.length);
  await settle();
  expect(received()).toEqual([1, 0, 0, 1]);
  gone.connection.close();
  running[0]!.connection.close();
  await settle();
  expect(received()).toEqual([1, 1, 0, 1]);
});

it('a command that is too large for a log in memory is not delivered', async () => {
  const log = memoryLog(new ReplayBuffer({ bytes: 10_000 }));
  const hub = createHub({ log, commands: createRouter() });
  const agent = peer();
  hub.connect({ sink: new TestSink(), principal: agent.principal, peer: agent });
  const from = { principal: agent.principal, via: 'connection', connection: agent } as const;
  await hub.ingest([buildWire()], from);
  const command = commandOf({ data: { reason: 'x'.repeat(10_000) } });
  await expect(hub.ingest([command], from)).rejects.toThrow("doesn't fit");
  expect(agent.got).toEqual([]);
});
