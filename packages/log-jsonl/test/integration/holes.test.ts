import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';

import type { ReplayFrom, ReplayHint } from '@aepkit/hub';
import { replayRemaining } from '@aepkit/hub/internal';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import type { FileLog } from '../../src/index.js';
import { event, range, read, readAll, seqsOf, setup } from '../support.js';

/** After the log's empty first file, the files 1 to 4 have two Events each. */
async function fill() {
  const store = await setup();
  const warnings: string[] = [];
  const open = (options = {}) =>
    store.open({
      pageSizes: { maxFileBytes: 1 },
      onWarning: (text) => text.includes('gap') && warnings.push(text),
      ...options,
    });
  const log = await open();
  const cursors = [log.cursor()];
  for (const seq of [0, 2, 4, 6]) {
    await log.append([event(seq, { session: 'c/s' }), event(seq + 1, { session: 'c/s' })]);
    cursors.push(log.cursor());
  }
  const paths = store.files();
  function archive(index: number, to = `${paths[index]}.gz`) {
    const aside = `${store.path}.${index}`;
    writeFileSync(to, gzipSync(readFileSync(paths[index]!)));
    renameSync(paths[index]!, aside);
    return () => {
      rmSync(to);
      renameSync(aside, paths[index]!);
    };
  }
  const dropIndex = () => rmSync(join(store.path, 'index'), { recursive: true });
  return { ...store, open, log, cursors, paths, warnings, archive, dropIndex };
}

async function replay(log: FileLog, from: ReplayFrom, hint?: ReplayHint) {
  return (await Array.fromAsync(log.replay(from, log.offset(), hint))).flat();
}

describe.each(['running', 'stopped', 'stopped, with its index'])(
  'a file removed while %s',
  (when) => {
    async function remove(...indexes: number[]) {
      const store = await fill();
      if (when !== 'running') await store.log.close();
      const restores = indexes.map((index) => store.archive(index));
      if (when.endsWith('index')) store.dropIndex();
      const log = when === 'running' ? store.log : await store.open();
      return { ...store, log, restore: () => restores.forEach((restore) => restore()) };
    }

    it('is a loss for every offset before its end, and is warned of once', async () => {
      const { log, warnings } = await remove(2);
      expect(await Promise.all([0, 2, 3, 4].map(log.findLoss))).toEqual([4, 4, 4, undefined]);
      expect(await Promise.all([0, 3, 4].map(log.hasHole))).toEqual([true, true, false]);
      expect(warnings).toHaveLength(1);
    });

    it('leaves the later Events to every kind of replay', async () => {
      const { log } = await remove(2);
      expect(await read(log)).toEqual([0, 1, 'gap', 4, 5, 6, 7]);
      expect(await read(log, 3)).toEqual(['gap', 4, 5, 6, 7]);
      expect(await readAll(log)).toEqual([0, 1, 4, 5, 6, 7]);
      const pages = await Array.fromAsync(replayRemaining(log, 0, 8, { sessionPrefixes: ['c'] }));
      expect(pages.flatMap<unknown>((page) => (page === 'gap' ? page : seqsOf(page)))).toEqual(
        await read(log),
      );
    });

    it('gives a resume by position a marker', async () => {
      const { log } = await remove(2);
      const positions = [{ session: 'c/s', epoch: 0, seq: 0 }];
      const steps = await replay(log, { type: 'positions', positions });
      expect(seqsOf(steps)).toEqual([1, 4, 5, 6, 7]);
      expect(steps[1]).toMatchObject({ type: 'exhausted', seq: 4 });
    });

    it('is no gap for a cursor that had read all of it', async () => {
      const { log, cursors } = await remove(2);
      expect(await log.resolveCursor(cursors[2]!)).toEqual({ offset: 4, hasGap: false });
    });

    it("doesn't hide a second one", async () => {
      const { log, warnings } = await remove(1, 3);
      expect([await log.findLoss(2), warnings.length]).toEqual([6, 2]);
    });

    it('only moves the start of the log if it was the oldest', async () => {
      const { log } = await remove(0, 1);
      expect([await log.hasHole(0), await read(log)]).toEqual([false, ['gap', ...range(2, 8)]]);
    });

    it.each([2, 4])('is read again once it is back, as file %i', async (index) => {
      const { log, restore, open } = await remove(index);
      await log.append([event(8, { session: 'c/s' })]);
      expect(await log.findLoss(0)).toBeDefined();
      restore();
      if (when !== 'running') await log.close();
      const again = when === 'running' ? log : await open();
      expect([await again.findLoss(0), await read(again)]).toEqual([undefined, range(0, 9)]);
    });
  },
);

it('a newest file that has only left its index is a gap at every later start', async () => {
  const { log, paths, open, warnings } = await fill();
  await log.close();
  rmSync(paths[4]!);
  await (await open()).close();
  const again = await open();
  expect([again.offset(), await again.findLoss(6), warnings.length]).toEqual([8, 8, 2]);
});

it.each([[[4]], [[0, 1, 2, 3, 4]]])(
  'the offsets of the archived files %j are not used again, even without an index',
  async (indexes) => {
    const { log, cursors, open, archive, dropIndex } = await fill();
    await log.close();
    const restores = indexes.map((index) => archive(index));
    dropIndex();
    const without = await open();
    await without.append([event(8, { session: 'c/s' })]);
    const cursor = without.cursor();
    await without.close();
    for (const restore of restores) restore();
    const again = await open();
    expect(await read(again)).toEqual(range(0, 9));
    expect(await again.resolveCursor(cursor)).toEqual({ offset: 9, hasGap: false });
    expect(await again.resolveCursor(cursors[4]!)).toEqual({ offset: 8, hasGap: false });
  },
);

it.each([
  ['an empty archive', '.jsonl.gz', gzipSync(''), 8],
  ['an unreadable index', '.index', '', 9],
])("%s doesn't hide the archived file before it", async (_, suffix, content, offset) => {
  const { log, paths, open, archive } = await fill();
  await log.close();
  archive(4);
  writeFileSync(paths[4]!.replace(/\d{10}(-[^/\\]+)\.jsonl$/, `0000000099$1${suffix}`), content);
  expect((await open()).offset()).toBe(offset);
});

it('an archived file without Events is no gap, but keeps its number', async () => {
  const { log, open, files, warnings } = await fill();
  await log.close();
  for (const maxBytes of [1e9, 2e9]) await (await open({ maxBytes })).close();
  const empty = files().slice(-2);
  for (const path of empty) {
    writeFileSync(`${path}.gz`, gzipSync(readFileSync(path)));
    rmSync(path);
  }
  const again = await open({ maxBytes: 2e9 });
  await again.append([event(8, { session: 'c/s' })]);
  expect([await read(again), warnings]).toEqual([range(0, 9), []]);
  const numberOf = (path: string) => Number.parseInt(basename(path));
  expect(numberOf(files().at(-1)!)).toBeGreaterThan(numberOf(empty[1]!));
});

it("a newest file in an archive that can't be read stops the start", async () => {
  const { log, paths, open, dropIndex } = await fill();
  await log.close();
  renameSync(paths[4]!, `${paths[4]}.gz.gpg`);
  dropIndex();
  await expect(open()).rejects.toThrow("newest file, and can't be read. Unpack it");
});

it('a missing file is warned of although nobody reads', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const { archive, warnings, paths } = await fill();
  archive(2);
  await vi.advanceTimersByTimeAsync(5000);
  expect(warnings).toEqual([expect.stringContaining(`${paths[2]} is missing, with 2 Events`)]);
});

type Store = Awaited<ReturnType<typeof fill>>;

it.each<[string, (store: Store) => unknown]>([
  ['retention', ({ open }) => open({ maxBytes: 12_000 }).then((log) => log.close())],
  ['an erasure', ({ open }) => open().then((log) => log.erase('c').then(log.close))],
  ['a torn batch', ({ paths }) => appendFileSync(paths[4]!, '{"aep"')],
  ['a torn file', ({ paths }) => writeFileSync(paths[4]!, '')],
  ['an archive beside its file', ({ paths }) => copyFileSync(paths[4]!, `${paths[4]}.gz`)],
  [
    'a restore',
    ({ path, paths }) => {
      renameSync(path, `${path}.old`);
      mkdirSync(path);
      for (const file of paths.slice(0, 3)) copyFileSync(join(`${path}.old`, basename(file)), file);
    },
  ],
])('%s leaves no hole', async (_, change) => {
  const store = await fill();
  await store.log.close();
  await change(store);
  const next = await store.open();
  await next.append([event(9)]);
  await next.close();
  expect([await (await store.open()).hasHole(0), store.warnings]).toEqual([false, []]);
});
