import { compareStored } from '@aepkit/envelope/internal';
import { MIN_POSITION } from '@aepkit/hub/internal';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { Merge, type SortedRow, sortedRun } from '../src/sorted-run.js';

function runOf(
  rows: readonly SortedRow[],
  runs: number,
  onRead?: () => void,
): Generator<SortedRow> {
  return sortedRun(MIN_POSITION, runs, function* (after) {
    for (const { epoch, seq, offset, json, sender, type } of rows
      .filter((row) => compareStored(row, after) > 0)
      .sort(compareStored)) {
      onRead?.();
      yield [offset, json, sender, epoch, seq, type];
    }
  });
}

it('a merge puts sorted runs into one order, however far they read ahead', () => {
  const position = fc.record({ epoch: fc.nat(2), seq: fc.nat(5) });
  fc.assert(
    fc.property(
      fc.array(fc.array(position, { maxLength: 12 }), { maxLength: 5 }),
      fc.constantFrom(1, 64, 128, 256),
      (inputs, runs) => {
        let offset = 0;
        const rows = inputs.map((input) =>
          input.map((each): SortedRow => ({
            ...each,
            offset: (offset += 1),
            json: '{}',
            sender: 'owner',
            type: 'run.started',
          })),
        );
        const merge = new Merge();
        for (const each of rows) merge.add(runOf(each, runs));
        const merged = rows.flat().map(() => merge.take()?.row);
        expect(merge.take()).toBeUndefined();
        expect(merged).toEqual(rows.flat().sort(compareStored));
      },
    ),
  );
});

it('a run reads a bounded number of characters ahead, and at least one row', () => {
  const rows = [1, 2, 3, 4].map((seq): SortedRow => ({
    epoch: 0,
    seq,
    offset: seq,
    json: 'x'.repeat(200_000),
    sender: 'owner',
    type: 'run.started',
  }));
  for (const [runs, expected] of [
    [1, [2, 2, 4, 4]],
    [10_000, [1, 2, 3, 4]],
  ] as const) {
    let read = 0;
    expect(
      Array.from(
        runOf(rows, runs, () => (read += 1)),
        () => read,
      ),
    ).toEqual(expected);
  }
});
