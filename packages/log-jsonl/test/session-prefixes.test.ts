import { readdirSync, truncateSync } from 'node:fs';
import { join } from 'node:path';

import type { ReplayFrom } from '@aepkit/hub';
import { expect, it, onTestFinished, vi } from 'vitest';

import type { FileLog } from '../src/index.js';
import { Segments } from '../src/segments.js';
import { event, padded, range, setup } from './support.js';

const START = { type: 'offset', offset: 0 } as const;
/** Enough to fill several pages of an index file, and not in the order of their names. */
const many = (start: string) => range(0, 300).map((number) => `${start}${300 - number}`);
const OWN = ['kim/a/b/c', ...many('kim/'), 'kim'];
const OTHERS = [...many('kim-'), ...many('kimberly/'), 'kim0'];

async function sessionsOf(log: FileLog, from: ReplayFrom, ...sessionPrefixes: string[]) {
  const steps = (await Array.fromAsync(log.replay(from, log.offset(), { sessionPrefixes }))).flat();
  return steps.flatMap((step) => (step.type === 'event' ? step.wire.event.session : []));
}

async function fill() {
  const store = await setup();
  const log = await store.open();
  await log.append([...OTHERS, ...OWN].map((session) => event(0, { id: session, session })));
  return { ...store, log };
}

it.each(['in memory', 'in a file'])('an index %s finds a prefix without a scan', async (where) => {
  const store = await fill();
  let { log } = store;
  if (where === 'in a file') log = await log.close().then(() => store.open({ bufferBytes: 1 }));
  const scans = vi.spyOn(Segments.prototype, 'read');
  onTestFinished(() => scans.mockRestore());

  for (const from of [START, { type: 'all' } as const]) {
    expect(await sessionsOf(log, from, 'kim', 'kim/a')).toEqual(OWN);
    expect(await sessionsOf(log, from, 'kim/a/b/c', 'kim/a/b/d', 'ki')).toEqual(['kim/a/b/c']);
    expect(await sessionsOf(log, from)).toEqual([]);
  }
  expect(await sessionsOf(log, { ...START, offset: log.offset() - 1 }, 'kim')).toEqual(['kim']);
  expect(scans).not.toHaveBeenCalled();
});

it('a damaged index file is only read, and then rebuilt, for a prefix that it has', async () => {
  const { log: first, open, path } = await fill();
  await first.close();
  const onError = vi.fn();
  const log = await open({ onError });
  const folder = join(path, 'index');
  for (const name of readdirSync(folder)) truncateSync(join(folder, name));

  expect(await sessionsOf(log, START, 'lee')).toEqual([]);
  expect(onError).not.toHaveBeenCalled();
  expect(await sessionsOf(log, START, 'kim')).toEqual(OWN);
  expect(onError).toHaveBeenCalledOnce();
});

it('a replay of all by prefix fails if retention deletes a session before its turn', async () => {
  const log = await (await setup()).open({ maxBytes: 80_000, pageSizes: { pageRows: 1 } });
  await log.append(['kim/1', 'kim/2'].map((session) => event(0, { id: session, session })));
  const chunks = log.replay({ type: 'all' }, log.offset(), { sessionPrefixes: ['kim'] });
  await chunks[Symbol.asyncIterator]().next();
  for (const seq of range(0, 10)) await log.append([padded(seq, 10_000)]);
  await expect(Array.fromAsync(chunks)).rejects.toMatchObject({ code: 'replay-evicted' });
});
