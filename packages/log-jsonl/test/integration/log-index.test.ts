import {
  cpSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { crc32 } from 'node:zlib';

import type { Replayed, ReplayFrom } from '@aepkit/hub';
import { replayRemaining } from '@aepkit/hub/internal';
import { needs } from '@aepkit/testkit/system';
import { withResolvers } from '@aepkit/utils';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import type { FileLog } from '../../src/index.js';
import { IndexFile } from '../../src/index-file.js';
import { createFilter, hashKey, mayInclude } from '../../src/key-filter.js';
import { Segment } from '../../src/segment.js';
import { Segments } from '../../src/segments.js';
import { countScans, event, padded, range, sender, setup } from '../support.js';

/** Only the index can answer, since the buffer holds nothing. */
const UNCACHED = { bufferBytes: 1 };
const ADA = sender('ada');
const ONLY_S1 = { sessions: new Set(['s1']) };

const command = (id: string) => event(0, { id, type: 'control.cancel', seq: undefined, data: {} });
const other = (number: number, length = 10_000) =>
  padded(0, length, { id: `o${number}`, session: `other${number}` });

function describeStep(step: Replayed): unknown {
  if (step.type === 'event') return step.wire.event.seq ?? step.wire.event.id;
  if (step.type === 'exhausted') return `gap until ${step.seq}`;
  if (step.after !== undefined) return 'unknown';
  return step.gap ? 'gap' : [];
}

async function replay(log: FileLog, from: ReplayFrom, upTo = log.offset()) {
  return (await Array.fromAsync(log.replay(from, upTo, ONLY_S1))).flat().flatMap(describeStep);
}

const after = (seq: number): ReplayFrom => ({
  type: 'positions',
  positions: [{ session: 's1', epoch: 0, seq }],
});

async function byCursor(log: FileLog, offset = 0, hint = ONLY_S1) {
  const chunks = await Array.fromAsync(replayRemaining(log, offset, log.offset(), hint));
  return chunks.flatMap((chunk) => (chunk === 'gap' ? chunk : chunk.flatMap(describeStep)));
}

function countFileScans() {
  const scan = vi.spyOn(Segment.prototype, 'forEachBatch');
  onTestFinished(() => scan.mockRestore());
  return scan;
}

/** Spreads the Events 0 to 2 of `s1` over three files, with other sessions in between. */
async function spread() {
  const store = await setup();
  for (const seq of range(0, 3)) {
    const log = await store.open();
    await log.append([other(seq), event(seq, { subject: 'é😀' }), other(seq + 10)], ADA);
    await log.close();
  }
  const folder = join(store.path, 'index');
  const indexFiles = () => readdirSync(folder).map((name) => join(folder, name));
  return { ...store, folder, indexFiles };
}

async function expectFound(log: FileLog) {
  expect(await replay(log, { type: 'all' })).toEqual([0, 1, 2]);
  expect([await replay(log, after(0)), await byCursor(log, 2)]).toEqual([
    [1, 2],
    [1, 2],
  ]);
  expect(await log.append([event(1)], ADA)).toEqual(['duplicate']);
  await expect(log.append([event(3)])).rejects.toMatchObject({ code: 'session-taken' });
}

it('a session is found after a restart without scanning the log, alone or with others', async () => {
  const log = await (await spread()).open(UNCACHED);
  const scans = countScans();
  await expectFound(log);
  expect(await byCursor(log, 0, { sessions: new Set(['s1', 'other12']) })).toEqual([0, 1, 2, 0]);
  expect(scans).not.toHaveBeenCalled();
});

it('a start reads the index instead of the Events, and keeps it private', async () => {
  needs('file modes');
  const { open, folder, indexFiles } = await spread();
  const [scans, fileScans] = [countScans(), countFileScans()];
  await open(UNCACHED);
  // The last block refills the buffer.
  expect(scans).toHaveBeenCalledOnce();
  expect(fileScans).not.toHaveBeenCalled();
  expect([folder, indexFiles()[0]!].map((path) => statSync(path).mode & 0o777)).toEqual([
    0o700, 0o600,
  ]);
});

it.each([1, 3])(
  "a start rebuilds %d of an older version's index files, and says so",
  async (count) => {
    const { open, indexFiles } = await spread();
    for (const file of indexFiles().slice(-count)) {
      const bytes = readFileSync(file);
      const header = bytes.subarray(8, 8 + bytes.readUInt32LE(4));
      header.write('{"signature":"3');
      bytes.writeUInt32LE(crc32(header));
      writeFileSync(file, bytes);
    }
    const onWarning = vi.fn();
    await (await open({ onWarning })).close();
    await expectFound(await open({ ...UNCACHED, onWarning }));
    expect(onWarning).toHaveBeenCalledExactlyOnceWith(
      expect.stringContaining(`rebuilding the index of ${count} log file`),
    );
  },
);

it('a start says nothing about the one index file that a crash leaves out', async () => {
  const { open, indexFiles } = await spread();
  rmSync(indexFiles()[2]!);
  const onWarning = vi.fn();
  await expectFound(await open({ ...UNCACHED, onWarning }));
  expect(onWarning).not.toHaveBeenCalled();
});

it('a start scans a file that was edited, even to the same size, but only once', async () => {
  const { open, files } = await spread();
  const file = files()[1]!;
  writeFileSync(file, readFileSync(file, 'utf8').replace('"other1"', '"edited"'));
  utimesSync(file, 1, 1);
  const fileScans = countFileScans();
  await (await open(UNCACHED)).close();
  const log = await open(UNCACHED);
  expect([await log.findOwner('edited'), await log.findOwner('other1')]).toEqual([
    'ada',
    undefined,
  ]);
  expect(fileScans).toHaveBeenCalledOnce();
});

it('offsets still rise if a restore makes a file overlap the next', async () => {
  const { open, files } = await setup();
  const first = await open();
  for (const seq of [0, 1]) await first.append([event(seq)]);
  await first.close();
  const whole = readFileSync(files()[0]!, 'utf8');
  writeFileSync(files()[0]!, `${whole.split('\n').slice(0, -3).join('\n')}\n`);
  const second = await open();
  await second.append([event(2)]);
  await second.close();
  writeFileSync(files()[0]!, whole);
  const log = await open(UNCACHED);
  expect([await byCursor(log), log.offset()]).toEqual([[0, 1, 2], 3]);
});

it("a commit waits until the previous file's index is saved, so that they can't pile up", async () => {
  const log = await (await setup()).open({ pageSizes: { maxFileBytes: 1 } });
  const saved = withResolvers();
  const original = IndexFile.write.bind(IndexFile);
  const write = vi.spyOn(IndexFile, 'write');
  write.mockImplementationOnce((...values) => saved.promise.then(() => original(...values)));
  const append = vi.spyOn(Segments.prototype, 'append');
  onTestFinished(() => [write, append].forEach((spy) => spy.mockRestore()));
  await log.append([event(0)]);
  const next = log.append([event(1)]);
  for (const _ of range(0, 3)) await setImmediate();
  const commitsMeanwhile = append.mock.calls.length - 1;
  saved.resolve();
  expect([commitsMeanwhile, await next]).toEqual([0, ['admitted']]);
});

it('each of many sessions is found, in several files', async () => {
  const { open, path } = await setup();
  const options = { ...UNCACHED, pageSizes: { maxFileBytes: 1 } };
  const before = await open(options);
  const many = range(0, 300).map((number) => other(number, 0));
  await before.append([event(0), ...many]);
  await before.append([event(1)]);
  expect(await replay(before, { type: 'all' })).toEqual([0, 1]);
  await before.close();
  expect(readdirSync(join(path, 'index')).length).toBeGreaterThan(1);
  const log = await open(options);
  expect(new Set(await log.append([...many, event(0), event(1)]))).toEqual(new Set(['duplicate']));
});

it('a session with more Events than a replay sorts at once comes in order', async () => {
  const log = await (await setup()).open({ pageSizes: { sortedRows: 2, pageRows: 1 } });
  await log.append([event(4), event(1), command('a'), event(5), event(0), event(2)]);
  expect(await replay(log, { type: 'all' })).toEqual([0, 1, 2, 4, 'a', 5]);
  expect(await replay(log, after(0))).toEqual([1, 2, 4, 'a', 5]);
});

it('only the same source and id make a duplicate, with or without a position', async () => {
  const { open } = await setup();
  const heartbeat = event(0, {
    id: 'h',
    type: 'agent.heartbeat',
    session: undefined,
    seq: undefined,
  });
  const stored = [event(5), event(2), command('c'), heartbeat];
  const before = await open(UNCACHED);
  await before.append(stored, ADA);
  await before.close();
  const log = await open(UNCACHED);
  expect(await log.append(stored, ADA)).toEqual(stored.map(() => 'duplicate'));
  expect(await log.findOriginal(command('c'))).toMatchObject({
    wire: { json: stored[2]!.json },
    sender: 'ada',
  });
  const fresh = [event(3), event(2, { id: 'x' }), event(5, { source: 'aep://b/c' }), command('d')];
  expect(await log.append(fresh, ADA)).toEqual(fresh.map(() => 'admitted'));
  await log.append([event(9)], ADA);
  expect(await log.append([event(9)], ADA)).toEqual(['duplicate']);
});

it('of two senders that start a session in one commit, only the second is refused', async () => {
  const log = await (await setup()).open();
  const appends = [
    log.append([event(0)], ADA),
    log.append([event(1)]),
    log.append([event(1)], ADA),
  ];
  expect(await Promise.allSettled(appends)).toMatchObject([
    { value: ['admitted'] },
    { reason: { code: 'session-taken' } },
    { value: ['admitted'] },
  ]);
});

it('a replay by position is sorted, has commands after their anchors, and ends at upTo', async () => {
  const log = await (await setup()).open(UNCACHED);
  await log.append([event(0), command('a'), event(2), event(1), command('b'), event(3)]);
  expect(await replay(log, after(0))).toEqual(['a', 1, 2, 'b', 3]);
  expect(await replay(log, after(1), 4)).toEqual([2]);
  expect(await replay(log, after(3))).toEqual([]);
});

it('a replay by position has a marker only if the next Event is beyond its reach', async () => {
  const log = await (await setup()).open({ buffer: 3 });
  expect(await replay(log, after(1))).toEqual(['unknown']);
  await log.append([event(3), event(4)]);
  expect(await replay(log, after(1))).toEqual(['gap until 3', 3, 4]);
  expect(await replay(log, after(2))).toEqual([3, 4]);
  await log.append([event(5), event(6)]);
  expect(await replay(log, after(2))).toEqual(['gap until 4', 4, 5, 6]);
  expect(await replay(log, after(3))).toEqual([4, 5, 6]);
});

it("the offset of an upstream's loss isn't mistaken for a damaged line", async () => {
  const { open, path } = await setup();
  const before = await open(UNCACHED);
  await before.append([event(0)]);
  await before.missed();
  await before.append([event(1)]);
  await before.close();
  rmSync(join(path, 'index'), { recursive: true });
  const log = await open(UNCACHED);
  const scans = countScans();
  expect([await byCursor(log), await byCursor(before), scans.mock.calls]).toEqual([
    [0, 1],
    [0, 1],
    [],
  ]);
});

it('retention removes index files, and frees a session with its last Event', async () => {
  const { open, path, files } = await setup();
  const log = await open({ ...UNCACHED, maxBytes: 80_000 });
  for (const seq of range(0, 3)) await log.append([padded(seq, 10_000)], ADA);
  for (const number of range(0, 6)) await log.append([other(number)]);
  expect([await replay(log, after(0)), await byCursor(log), await log.findOwner('s1')]).toEqual([
    ['gap until 2', 2],
    ['gap', 2],
    'ada',
  ]);
  await log.append([other(6)]);
  expect(await log.append([event(0)], sender('kim'))).toEqual(['admitted']);
  await log.close();
  expect(readdirSync(join(path, 'index'))).toHaveLength(files().length);
});

it.each<ReplayFrom>([{ type: 'all' }, after(0), { type: 'offset', offset: 0, skipEvicted: true }])(
  "a session's replay from $type fails if retention overtakes it",
  async (from) => {
    const log = await (await setup()).open({ ...UNCACHED, maxBytes: 80_000 });
    for (const seq of range(0, 4)) await log.append([padded(seq, 10_000)]);
    const chunks = log.replay(from, log.offset(), ONLY_S1);
    await chunks[Symbol.asyncIterator]().next();
    for (const number of range(0, 6)) await log.append([other(number)]);
    await expect(Array.fromAsync(chunks)).rejects.toMatchObject({ code: 'replay-evicted' });
  },
);

it("a long session's replay fails if retention overtakes it between two lookups", async () => {
  const options = { ...UNCACHED, maxBytes: 80_000, pageSizes: { sortedRows: 1 } };
  const log = await (await setup()).open(options);
  for (const seq of range(0, 4)) await log.append([padded(seq, 10_000)]);
  const chunks = log.replay({ type: 'all' }, log.offset(), ONLY_S1);
  await chunks[Symbol.asyncIterator]().next();
  for (const number of range(0, 5)) await log.append([other(number)]);
  await expect(Array.fromAsync(chunks)).rejects.toMatchObject({ code: 'replay-evicted' });
});

it("a session's cursor fails if a file is deleted while its index is being read", async () => {
  const log = await (await setup()).open({ ...UNCACHED, maxBytes: 80_000 });
  for (const seq of range(0, 7)) await log.append([padded(seq, 10_000)]);
  await log.append([]);
  const find = vi.spyOn(IndexFile.prototype, 'find').mockImplementationOnce(async () => {
    await log.append([other(0)]);
    throw new Error('ENOENT');
  });
  onTestFinished(() => find.mockRestore());
  expect(await byCursor(log)).toEqual(['gap', ...range(1, 7)]);
});

const flipByte = (at: number) => (file: string) => {
  const bytes = readFileSync(file);
  writeFileSync(file, bytes.with(at, bytes.at(at)! ^ 1));
};

it.each<[string, (file: string) => void]>([
  ['is missing', (file) => rmSync(file)],
  ['is empty', (file) => truncateSync(file)],
  ['is cut short', (file) => truncateSync(file, statSync(file).size - 1)],
  ['has a damaged size', flipByte(7)],
  ['has a damaged header', flipByte(300)],
  ['has a damaged page', flipByte(-6)],
])('an index file that %s is rebuilt, at the start or while the log is open', async (_, damage) => {
  const { open, indexFiles } = await spread();
  // A rebuilt entry has no `earlierPeak`, which changes its page's size and checksums.
  const ignored = /^.{8}|,"earlierPeak":\{.*?\}|"size":\d+,"checksum":\d+/gs;
  const readIndex = () =>
    indexFiles().map((file) => readFileSync(file, 'latin1').replace(ignored, ''));
  const intact = readIndex();
  indexFiles().forEach(damage);
  const log = await open(UNCACHED);
  await expectFound(log);
  expect(readIndex()).toEqual(intact);
  indexFiles().forEach(damage);
  await expectFound(log);
});

it("a log whose index can't be written still finds its sessions, and reports why", async () => {
  const { open, folder } = await spread();
  rmSync(folder, { recursive: true });
  writeFileSync(folder, '');
  const onError = vi.fn();
  await expectFound(await open({ ...UNCACHED, onError }));
  expect(onError).toHaveBeenCalled();
});

it('an index that knows more than its restored files is not believed', async () => {
  const { open, files, indexFiles } = await spread();
  rmSync(files()[2]!);
  truncateSync(files()[1]!, 0);
  const log = await open(UNCACHED);
  expect([await log.findOwner('other1'), indexFiles().length]).toEqual([undefined, 1]);
  expect(await log.append([event(0), event(1), event(2)], ADA)).toEqual([
    'duplicate',
    'admitted',
    'admitted',
  ]);
});

it('the index of an earlier copy of a file is not believed', async () => {
  const [store, backup] = [await setup(), await setup()];
  const before = await store.open();
  await before.append([event(0)], ADA);
  cpSync(store.files()[0]!, join(backup.path, readdirSync(store.path).sort()[0]!));
  await (await backup.open()).close();
  await before.append([event(1), event(2)], ADA);
  await before.close();
  cpSync(join(backup.path, 'index'), join(store.path, 'index'), { recursive: true });
  expect(await replay(await store.open(UNCACHED), { type: 'all' })).toEqual([0, 1, 2]);
});

it('a damaged line is a gap, and its Event is found again once a backup has mended it', async () => {
  const { open, files, folder } = await spread();
  const file = files()[1]!;
  const intact = readFileSync(file, 'utf8');
  writeFileSync(file, intact.replace('"id":"e1"', '?"id"e1":'));
  utimesSync(file, 1, 1);
  const log = await open(UNCACHED);
  expect(await replay(log, after(0))).toEqual(['gap until 2', 2]);
  expect(await byCursor(log)).toEqual([0, 'gap', 2]);
  await log.close();

  rmSync(folder, { recursive: true });
  const rebuilt = await open(UNCACHED);
  expect(await byCursor(rebuilt)).toEqual([0, 'gap', 2]);
  await rebuilt.close();
  // A backup can bring back the same size and time.
  writeFileSync(file, intact);
  utimesSync(file, 1, 1);
  await expectFound(await open(UNCACHED));
});

it('a line that is damaged while the log is open is a gap too', async () => {
  const { open, files } = await spread();
  const log = await open(UNCACHED);
  const file = files()[1]!;
  writeFileSync(file, readFileSync(file, 'utf8').replace('"id":"e1"', '?"id"e1":'));
  expect(await replay(log, { type: 'all' })).toEqual([0, 2]);
  expect(await replay(log, after(0))).toEqual(['gap until 2', 2]);
});

it("a batch that's cut out without a trace is a gap for a session's cursor", async () => {
  const { open, edit } = await setup();
  const before = await open();
  for (const seq of range(0, 3)) await before.append([event(seq)]);
  await before.close();
  edit((lines) => lines.toSpliced(2, 2));
  expect(await byCursor(await open(UNCACHED))).toEqual([0, 'gap', 2]);
});

it('a filter has all of its keys, and hardly any others', () => {
  const keys = range(0, 10_000).map((number) => `session-${number}`);
  const filter = createFilter(keys);
  const includes = (key: string) => mayInclude(filter, hashKey(key));
  expect(keys.every(includes)).toBe(true);
  const others = range(10_000, 210_000).filter((number) => includes(`session-${number}`));
  expect(others.length).toBeLessThan(10);
});

describe('after a restart, a session that spans many files', () => {
  const SMALL = { pageSizes: { maxFileBytes: 1 }, bufferBytes: 1 };

  it('takes its next Event after one look at the index', async () => {
    const { open } = await setup();
    const before = await open(SMALL);
    for (const seq of range(0, 8)) await before.append([event(seq)], sender('ada'));
    await before.close();
    const log = await open(SMALL);
    using find = vi.spyOn(IndexFile.prototype, 'find');
    expect(await log.append([event(8)], sender('ada'))).toEqual(['admitted']);
    expect(find).toHaveBeenCalledOnce();
    expect(await log.findOwner('s1')).toBe('ada');
  });

  it.each(['kept', 'rebuilt'])(
    'recognizes a resend that is above all later Events, if its index is %s',
    async (state) => {
      const { open, path } = await setup();
      const before = await open(SMALL);
      for (const seq of [9, 1, 2, 3]) await before.append([event(seq)]);
      await before.close();
      if (state === 'rebuilt') rmSync(join(path, 'index'), { recursive: true });
      expect(await (await open(SMALL)).append([event(9)])).toEqual(['duplicate']);
    },
  );
});
