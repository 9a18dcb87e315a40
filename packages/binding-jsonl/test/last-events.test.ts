import { appendFileSync, copyFileSync, renameSync, truncateSync, writeFileSync } from 'node:fs';

import type { WireEvent } from '@aepkit/envelope';
import { buildWire, tempDir } from '@aepkit/testkit';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import type { FollowItem } from '../src/follow.js';
import { tailJsonl } from '../src/internal.js';
import { type JsonlItem, readJsonl } from '../src/reader.js';
import { faultyFileSystem, ids } from './support.js';

const line = (id: string, bytes = 0): string =>
  buildWire({ id, data: { text: 'é'.repeat(bytes / 2) } }).json;
/** 4,000 lines, and over 4 MB. */
const LONG_LOG = Array.from({ length: 4000 }, (_, i) => `${line(`e${i}`, 1000)}\n`).join('');
const MAX_END_BYTES = 500_000;

function problems(items: readonly (JsonlItem | FollowItem)[], from = 0): string[] {
  return items.flatMap((item) =>
    item.type === 'tail' || (item.type === 'invalid' && item.start >= from)
      ? [`${item.type} ${item.line}`]
      : [],
  );
}

function readLast(path: string, count: number, matches?: (wire: WireEvent) => boolean) {
  const options = { live: false, watch: false, maxLineBytes: 400_000 };
  return Array.fromAsync(
    tailJsonl(path, options, { last: { count, matches }, readsLastLine: true }),
  );
}

describe('the last Events of a file', () => {
  it('the last Events, and the problems after the first of them, are those of a full read', async () => {
    await using dir = await tempDir();
    const path = dir.file('a.jsonl');
    const valid = fc.constantFrom(line('a'), line('b'), line('a', 90_000), line('b', 300_000));
    const odd = fc.constantFrom('', 'x', `\uFEFF${line('a')}`, line('a', 500_000));
    const lines = fc.array(
      fc.oneof({ arbitrary: valid, weight: 6 }, { arbitrary: odd, weight: 1 }),
    );
    const file = fc.tuple(lines, fc.constantFrom('\n', '\r\n'), fc.constantFrom('', '\uFEFF'));
    await fc.assert(
      fc.asyncProperty(
        file,
        fc.nat(6),
        fc.boolean(),
        async ([all, end, mark], count, isFiltered) => {
          const bytes = Buffer.from(mark + all.map((text) => text + end).join(''));
          writeFileSync(path, bytes);
          const matches = ({ event }: WireEvent): boolean => !isFiltered || event.id === 'a';
          // A repeated line counts once, at its last place.
          const select = (items: readonly (JsonlItem | FollowItem)[]): number[] =>
            items
              .filter((item) => item.type === 'event')
              .filter(matches)
              .filter(
                (item, index, found) =>
                  found.findLastIndex(({ json }) => json === item.json) === index,
              )
              .map(({ start }) => start);
          const full = await Array.fromAsync(readJsonl([bytes], { maxLineBytes: 400_000 }));
          const starts = select(full);
          const expected = starts.slice(Math.max(0, starts.length - count));
          const from = starts.length < count ? 0 : (expected[0] ?? Infinity);

          const items = await readLast(path, count, matches);
          expect([select(items), problems(items)]).toEqual([expected, problems(full, from)]);
        },
      ),
      { seed: 1, numRuns: 150 },
    );
  });

  it.each([
    ['a line feed', '', ['e3998', 'e3999']],
    ['an Event without a line feed', line('z'), ['e3998', 'e3999', 'z']],
    ['a blank line', '\r\n', ['e3998', 'e3999']],
  ])('only the end is read of a file that ends in %s', async (_, end, expected) => {
    await using dir = await tempDir();
    writeFileSync(dir.file('a.jsonl'), LONG_LOG + end);
    const faults = faultyFileSystem();
    expect(ids(await readLast(dir.file('a.jsonl'), 2))).toEqual(expected);
    expect(faults.bytesRead).toBeLessThan(MAX_END_BYTES);
  });

  it('a half-written line and an unknown version near the end have their true numbers', async () => {
    await using dir = await tempDir();
    const path = dir.file('a.jsonl');
    writeFileSync(path, `${LONG_LOG}{"aep"`);
    expect(problems(await readLast(path, 1))).toEqual(['tail 4001']);
    writeFileSync(path, `${LONG_LOG}{"aep":"2.0"}\n${line('z')}\n{"aep":"2.0"}\n`);
    expect((await readLast(path, 1)).at(-1)).toMatchObject({ type: 'skipped-version', line: 4003 });
  });

  it.each([
    ['renamed', (path: string) => renameSync(path, `${path}.1`)],
    [
      'copied and truncated',
      (path: string) => {
        copyFileSync(path, `${path}.1`);
        truncateSync(path);
      },
    ],
  ])(
    'following on from the last Events numbers the lines of a file that is %s',
    async (_, rotate) => {
      await using dir = await tempDir();
      const path = dir.file('a.jsonl');
      writeFileSync(path, LONG_LOG);
      const faults = faultyFileSystem();
      const items: FollowItem[] = [];
      for await (const item of tailJsonl(path, { pollMs: 10 }, { last: { count: 1 } })) {
        items.push(item);
        if (item.type !== 'event') continue;
        if (item.event.id === 'z') break;
        expect(faults.bytesRead).toBeLessThan(MAX_END_BYTES);
        appendFileSync(path, 'x\nx\n');
        rotate(path);
        appendFileSync(path, `x\n${line('z')}\n`);
      }
      expect(ids(items)).toEqual(['e3999', 'z']);
      expect(problems(items)).toEqual(['invalid 4001', 'invalid 4002', 'invalid 1']);
      expect(faults.open).toBe(0);
    },
  );

  it.each([
    ['valid lines', ''],
    ['an invalid line', 'x\n'],
  ])('a file of %s that is truncated during the search is read from its start', async (_, end) => {
    await using dir = await tempDir();
    const path = dir.file('a.jsonl');
    writeFileSync(path, `${LONG_LOG}${line('a')}\n${end}`);
    const matches = ({ event }: WireEvent): boolean => {
      if (event.id === 'e3999') writeFileSync(path, `${line('y')}\n${line('z')}\n`);
      return event.id.length === 1;
    };
    const items = await readLast(path, 2, matches);
    expect(items.map(({ type }) => type)).toEqual(['opened', 'truncated', 'event', 'event']);
    expect(ids(items)).toEqual(['y', 'z']);
  });
});
