import { sealedCopy } from '@aepkit/envelope/internal';
import type { Replayed, ReplayHint } from '@aepkit/hub';
import { expect, it, vi } from 'vitest';

import type { FileLog } from '../src/index.js';
import { LogIndex } from '../src/log-index.js';
import * as recentIds from '../src/recent-ids.js';
import { event, padded, range, read, readAll, setup } from './support.js';

it('among the latest Events, a reused id is a duplicate anywhere, also after a restart', async () => {
  const { open } = await setup();
  const before = await open();
  await before.append([event(0)]);
  const reused = [event(0, { seq: 5 }), event(0, { session: 'other' })];
  expect(await before.append(reused)).toEqual(['duplicate', 'duplicate']);
  await before.close();
  const log = await open();
  expect(await log.append(reused)).toEqual(['duplicate', 'duplicate']);
  expect(await log.findOriginal(reused[0]!)).toEqual({});
  expect(await log.append([event(0, { seq: 5, source: 'app:other' })])).toEqual(['admitted']);
});

it('Events whose hashes collide are told apart, within a commit and across commits', async () => {
  using _hash = vi.spyOn(recentIds, 'hashIdentity').mockReturnValue(7);
  const log = await (await setup()).open();
  const admissions = await log.append([event(0), event(1), event(1, { seq: 8 })]);
  expect(admissions).toEqual(['admitted', 'admitted', 'duplicate']);
  expect(await log.append([event(2), event(0, { seq: 9 })])).toEqual(['admitted', 'duplicate']);
  expect(await read(log)).toEqual([0, 1, 2]);
});

it('a resend is a duplicate even if someone reads it while its commit is being judged', async () => {
  const log = await (await setup()).open();
  await log.append([event(0)]);
  const resend = sealedCopy(event(0));
  using reads = vi.spyOn(LogIndex.prototype, 'read');
  reads.mockImplementationOnce(function (this: LogIndex, ...request) {
    expect(resend.event.id).toBe('e0');
    return this.read(...request);
  });
  expect(await log.append([resend])).toEqual(['duplicate']);
});

it('the ring finds exactly its newest entries, however often it has wrapped around', () => {
  const ring = new recentIds.RecentIds<string>(4);
  const hashes = range(0, 40).map((number) => (number * number) % 11);
  for (const [position, hash] of hashes.entries()) {
    ring.add(hash, 'part', { position, size: 1 });
    const kept = range(Math.max(0, position - 3), position + 1).reverse();
    for (const wanted of range(0, 11)) {
      const found = ring.find(wanted).map((line) => line.position);
      expect(found).toEqual(kept.filter((each) => hashes[each] === wanted));
    }
  }
});

async function describeAll(log: FileLog, upTo = log.offset(), hint?: ReplayHint) {
  const describe = (step: Replayed) =>
    step.type === 'event' ? step.wire.event.id : `end of ${step.session}`;
  return (await Array.fromAsync(log.replay({ type: 'all' }, upTo, hint))).flat().map(describe);
}

it('a small log replays all session by session, across files and pages', async () => {
  const { open } = await setup();
  const before = await open();
  await before.append([event(2), event(7, { session: 'a', type: 'run.failed' })]);
  await before.append([event(0, { id: 'stop', type: 'control.cancel', seq: undefined, data: {} })]);
  await before.close();
  const log = await open({ pageSizes: { pageRows: 2 } });
  await log.append([event(6, { session: 'a' }), event(3), event(1)]);
  const first = ['e1', 'e2', 'stop', 'e3', 'end of s1'];
  expect(await describeAll(log)).toEqual([...first, 'e6', 'e7', 'end of a']);
  expect(await describeAll(log, 1)).toEqual(['e2', 'end of s1']);
  expect(await describeAll(log, 6, { typePrefixes: ['run.failed'] })).toEqual(['e7', 'end of a']);
});

it('a log that has outgrown bufferBytes replays all in order of arrival', async () => {
  const log = await (await setup()).open({ bufferBytes: 10_000 });
  await log.append([0, 2, 1].map((seq) => event(seq)));
  expect(await readAll(log)).toEqual([0, 1, 2]);
  await log.append([padded(3, 10_000)]);
  expect(await readAll(log)).toEqual([0, 2, 1, 3]);
});
