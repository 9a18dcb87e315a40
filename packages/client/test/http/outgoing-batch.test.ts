import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { splitBatches } from '../../src/resume/batch-uploader.js';

const linesOf = (...sizes: readonly number[]): string[] => sizes.map((size) => 'a'.repeat(size));
const shape = (
  lines: readonly string[],
  maxEvents: number,
  maxBytes: number,
): [number, number[]][] =>
  splitBatches(lines, { maxEvents, maxBytes }).map(({ offset, lines: own }) => [
    offset,
    own.map(({ length }) => length),
  ]);

describe('splitBatches', () => {
  it('splitBatches limits the number of Events', () => {
    expect(shape(linesOf(1, 1, 1, 1, 1), 2, 1_000)).toEqual([
      [0, [1, 1]],
      [2, [1, 1]],
      [4, [1]],
    ]);
  });

  it('splitBatches limits the size, including newlines', () => {
    expect(shape(linesOf(4, 4, 4), 10, 10)).toEqual([
      [0, [4, 4]],
      [2, [4]],
    ]);
    expect(shape(linesOf(4, 4, 4), 10, 9)).toEqual([
      [0, [4]],
      [1, [4]],
      [2, [4]],
    ]);
  });

  it('splitBatches sends a line alone that is larger than a batch', () => {
    expect(shape(linesOf(1, 99, 1), 10, 10)).toEqual([
      [0, [1]],
      [1, [99]],
      [2, [1]],
    ]);
  });

  it('splitBatches counts bytes, not characters', () => {
    expect(splitBatches(['日本', '日本'], { maxEvents: 10, maxBytes: 13 })).toHaveLength(2);
  });

  it('splitBatches returns no batch for no Event', () => {
    expect(splitBatches([], { maxEvents: 10, maxBytes: 10 })).toEqual([]);
  });

  it('splitBatches loses nothing, keeps the order, and keeps its limits', () => {
    fc.assert(
      fc.property(
        fc.array(fc.integer({ min: 1, max: 50 })),
        fc.integer({ min: 1, max: 8 }),
        fc.integer({ min: 1, max: 120 }),
        (sizes, maxEvents, maxBytes) => {
          const lines = linesOf(...sizes);
          const batches = splitBatches(lines, { maxEvents, maxBytes });
          expect(batches.flatMap((batch) => batch.lines)).toEqual(lines);
          let offset = 0;
          for (const batch of batches) {
            expect(batch.offset).toBe(offset);
            offset += batch.lines.length;
            expect(batch.lines.length).toBeLessThanOrEqual(maxEvents);
            if (batch.lines.length > 1) {
              expect(batch.lines.join('\n').length + 1).toBeLessThanOrEqual(maxBytes);
            }
          }
        },
      ),
    );
  });
});
