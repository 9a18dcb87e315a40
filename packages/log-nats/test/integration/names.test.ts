import { type NatsCluster, startNats } from '@aepkit/testkit/nats';
import { needsNats } from '@aepkit/testkit/stores';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';

import { Connection } from '../../src/connection.js';
import type { NatsLog } from '../../src/index.js';
import { State } from '../../src/state.js';
import { administer, createStream, wire } from './support.js';

needsNats();
let nats: NatsCluster;
beforeAll(async () => {
  nats = await startNats();
});
afterAll(() => nats.remove());

const heartbeat = (id: number) =>
  wire('agent', id, { type: 'agent.heartbeat', session: undefined, seq: undefined });

async function appendAt(log: NatsLog, seq: number, time: number): Promise<void> {
  const now = vi.spyOn(Date, 'now').mockReturnValue(time);
  await log.append([wire('s', seq)]).finally(() => now.mockRestore());
}

it('keeps one message for each name, and none for a deleted one', async () => {
  const stream = createStream(nats);
  const { names } = await stream.open();
  for (const name of ['kept', 'deleted']) {
    await names.compareAndSet(name, undefined, 'a');
    await names.compareAndSet(name, 'a', 'b');
  }
  await names.compareAndSet('deleted', 'b', undefined);
  const { streams } = await administer(nats);
  expect((await streams.info(`${stream.name}_state`)).state.messages).toBe(1);
});

it('treats a name as deleted even if its tombstone stays', async () => {
  const { names } = await createStream(nats).open();
  await names.compareAndSet('mail', undefined, 'a');
  vi.spyOn(State.prototype, 'remove').mockRejectedValueOnce(new Error('timeout'));
  expect(await names.compareAndSet('mail', 'a', undefined)).toBe(true);
  expect(await names.list()).toEqual(new Map());
  expect(await names.compareAndSet('mail', undefined, 'b')).toBe(true);
});

it('reports a save whose acknowledgement was lost as a success', async () => {
  const { names } = await createStream(nats).open();
  vi.spyOn(State.prototype, 'set').mockImplementationOnce(async function (this: State, ...args) {
    await this.set(...args);
    throw new Error('timeout');
  });
  expect(await names.compareAndSet('mail', undefined, 'a')).toBe(true);
});

it('dates an offset by the next Event that the stream still has, and keeps names', async () => {
  const stream = createStream(nats);
  const log = await stream.open();
  await log.names.compareAndSet('mail', undefined, 'here');
  await appendAt(log, 0, 1000);
  const offset = log.offset();
  await appendAt(log, 1, 2000);
  expect([await log.findTime(0), await log.findTime(offset)]).toEqual([1000, 2000]);

  const { streams } = await administer(nats);
  await streams.purge(stream.name, { seq: 2 });
  expect(await log.findTime(0)).toBe(2000);
  await streams.purge(stream.name);
  expect(await log.findTime(0)).toBeUndefined();
  expect(await log.names.get('mail')).toBe('here');
});

it('reads each message once, however often an offset is dated', async () => {
  const stream = createStream(nats);
  const writer = await stream.open();
  for (const id of [0, 1]) await writer.append([heartbeat(id)]);
  await writer.append([wire('s', 0)]);
  // A new process has none of these messages at hand.
  const log = await stream.open();
  const getMessage = vi.spyOn(Connection.prototype, 'getMessage');
  getMessage.mockClear();
  await Promise.all([0, 0, 0].map(log.findTime));
  expect(getMessage).toHaveBeenCalledTimes(3);
});

it('forgets the times of a stream that has been replaced', async () => {
  const stream = createStream(nats);
  const old = await stream.open();
  await appendAt(old, 0, 1000);
  await old.findTime(0);
  await (await administer(nats)).streams.delete(stream.name);
  await appendAt(await stream.open(), 1, 2000);
  expect(await old.findTime(0)).toBe(2000);
});

it("starts at a time, even if the server's clock is behind the writer's", async () => {
  const stream = createStream(nats);
  const writer = await stream.open();
  const start = Date.now() + 3_600_000;
  const ends = [writer.offset()];
  for (const [seq, seconds] of [0, 10, 9000].entries()) {
    await appendAt(writer, seq, start + seconds * 1000);
    ends.push(writer.offset());
  }
  const log = await stream.open();
  const offsets = [0, 10, 15, 9005].map((seconds) => log.findOffset(start + seconds * 1000));
  expect(await Promise.all(offsets)).toEqual(ends);
});
