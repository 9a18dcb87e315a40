import { createIdFactory } from '@aepkit/envelope/internal';
import { memoryLog } from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { findStoreStart } from '../src/store-start.js';
import { line, serve } from './support.js';

const at = (seconds: number, more = {}) =>
  buildWire({ seq: seconds, time: new Date(seconds * 1000).toISOString(), ...more });
const durableLog = (buffer?: ReplayBuffer) => ({ ...memoryLog(buffer), durable: true });

it('a store starts with its first remaining Event, however many went before it', async () => {
  const buffer = new ReplayBuffer({ perSession: 2 });
  buffer.skipTo(1e14);
  const events = durableLog(buffer);
  await events.append([at(1), at(2), at(3)]);
  expect(await findStoreStart({ id: 'test', events })).toBe(2);
});

it('an empty store starts now, and an Event from the future tells nothing', async () => {
  using _clock = vi.spyOn(Date, 'now').mockReturnValue(5000);
  const store = { id: 'test', events: durableLog() };
  expect(await findStoreStart(store)).toBe(5);
  await store.events.append([at(6)]);
  expect(await findStoreStart(store)).toBeUndefined();
});

it("only a token that can read every session learns the store's start", async () => {
  await using server = await serve(
    [line('all', 'emit,observe'), line('one', 'observe', 'session=mine')],
    {},
    durableLog(),
  );
  await server.post('all', [at(7)]);
  const read = async (name: string) => (await server.get('/metrics', name)).text();
  expect(await read('all')).toContain('\naep_store_start_time_seconds 7\n');
  expect(await read('one')).toContain('insufficient-scope');
});

it("a store that can't be read has no start, but still has the other metrics", async () => {
  const oldestTime = () => Promise.reject(new Error('unreadable'));
  await using server = await serve([], {}, memoryLog(), { oldestTime });
  const text = await (await server.get('/metrics')).text();
  expect(text).toContain('aep_connections 0');
  expect(text).not.toContain('aep_store_start');
});

it.each([
  ['when its ULID was created', createIdFactory()(50_000), 50],
  ['now, if it has no ULID', 'c1', 90],
])("a store whose first Event is a claim starts %s, and isn't read on", async (_, id, start) => {
  using _clock = vi.spyOn(Date, 'now').mockReturnValue(90_000);
  const events = durableLog();
  await events.append([at(1, { id, type: 'x.aepkit.session.claimed' }), at(60)]);
  expect(await findStoreStart({ id: 'test', events })).toBe(start);
});

it('a log in memory starts no earlier than its process, whatever was resent to it', async () => {
  const events = memoryLog();
  await events.append([at(1, { type: 'run.started', run: 'r' })]);
  expect(await findStoreStart({ id: 'test', events })).toBeCloseTo(performance.timeOrigin / 1000);
});
