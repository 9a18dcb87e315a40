import { writeFileSync } from 'node:fs';

import type { WireEvent } from '@aepkit/envelope';
import { tempDir } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import { openWriter } from '../src/database.js';
import { toBatch } from '../src/group-commit.js';
import { resolveOptions } from '../src/options.js';
import { prepareFile } from '../src/prepare-file.js';
import { Writer } from '../src/writer.js';
import { at, command, large } from './support.js';

interface Fixture extends AsyncDisposable {
  readonly writer: Writer;
  commit(...batches: WireEvent[][]): { admissions: string[]; failed: number[] };
}

async function fixture(options: { buffer?: number; maxBytes?: number } = {}): Promise<Fixture> {
  const folder = await tempDir();
  const path = folder.file('history.db');
  writeFileSync(path, '');
  prepareFile(path);
  const resolved = resolveOptions({ path, buffer: 3, ...options });
  const db = openWriter(resolved);
  const writer = new Writer(db, resolved);
  return {
    writer,
    commit(...group) {
      const { batches } = writer.commit(group.map((events) => toBatch(events)));
      return {
        admissions: batches.flatMap((batch) => ('length' in batch ? batch : [])),
        failed: batches.flatMap((batch, index) => ('code' in batch ? [index] : [])),
      };
    },
    async [Symbol.asyncDispose]() {
      db.close();
      await folder.remove();
    },
  };
}

const TOO_LARGE_CHARS = 8 * 1024 ** 2;

describe('a group', () => {
  it('the writer detects duplicates within a group, and within a batch', async () => {
    await using store = await fixture();
    const [a, b] = [at(0), at(1)];
    expect(store.commit([a, a], [b, a])).toEqual({
      admissions: ['admitted', 'duplicate', 'admitted', 'duplicate'],
      failed: [],
    });
    expect(store.writer.offset).toBe(2);
  });

  it('a failed group is committed batch by batch, so that only the faulty batch is rejected', async () => {
    await using store = await fixture({ maxBytes: 2 * 1024 ** 2 });
    const [a, b, c] = [at(0), at(1), at(2)];
    expect(store.commit([a], [b, large(9, TOO_LARGE_CHARS)], [c]).failed).toEqual([1]);
    expect(store.writer.offset).toBe(2);
    // The failed batch was not stored, so its Event is new.
    expect(store.commit([a, b, c])).toEqual({
      admissions: ['duplicate', 'admitted', 'duplicate'],
      failed: [],
    });
  });

  it('the writer forgets the sessions, sources and positions of a failed group', async () => {
    await using store = await fixture({ buffer: 2, maxBytes: 2 * 1024 ** 2 });
    const other = { session: 's9', source: 'aep://test/new' };
    expect(
      store.commit([at(5, other), at(6, other), at(7, other), large(8, TOO_LARGE_CHARS)]).failed,
    ).toEqual([0]);
    expect(store.commit([command('s9')]).admissions).toEqual(['admitted']);
    expect(store.commit([at(0, other)]).admissions).toEqual(['admitted']);
  });
});

describe('backfill', () => {
  it('a duplicate that is older than the buffer still counts as a duplicate', async () => {
    await using store = await fixture({ buffer: 1 });
    const first = at(0);
    store.commit([first, at(1), at(2)]);
    expect(store.commit([first]).admissions).toEqual(['duplicate']);
  });
});

describe('an id', () => {
  it('the first Event of a source with an id wins, and a second one creates no session', async () => {
    await using store = await fixture();
    expect(
      store.commit([
        at(0, { id: 'x' }),
        at(0, { id: 'x', session: 's2' }),
        command('s1', { id: 'x' }),
        at(0, { id: 'x', source: 'aep://test/2', session: 's2' }),
      ]),
    ).toEqual({ admissions: ['admitted', 'duplicate', 'admitted', 'admitted'], failed: [] });
    expect(store.commit([command('s2', { id: 'x', source: 'aep://test/2' })]).admissions).toEqual([
      'duplicate',
    ]);
  });
});

it('the writer empties its cache when it is full of long names, and still knows its sessions', async () => {
  await using store = await fixture({ buffer: 2 });
  const forget = vi.spyOn(store.writer, 'clearCache');
  const known = at(3);
  store.commit([known, at(4)]);
  // Duplicates fill the cache, but not the disk.
  store.commit(
    Array.from({ length: 33 }, (_, index) => ({
      ...known,
      event: { ...known.event, session: `${index}${'n'.repeat(1024 ** 2)}` },
    })),
  );
  expect(store.commit([at(2), at(5)]).admissions).toEqual(['admitted', 'admitted']);
  expect(forget).toHaveBeenCalledOnce();
});
