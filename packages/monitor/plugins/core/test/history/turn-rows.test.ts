import type { Request } from '@aepkit/api';
import { expect, it } from 'vitest';

import { buildAxis } from '../../src/history/overview.js';
import { type CallOutline, linkRepeated } from '../../src/history/turn-outline.js';
import { buildRows, countRows } from '../../src/history/turn-rows.js';

const MINUTE = 60_000;

/** Calls of one second each, `at` seconds after the start. */
function calls(
  ...given: readonly (Partial<CallOutline> & { readonly at: number })[]
): CallOutline[] {
  const made: CallOutline[] = given.map(({ at, ...more }, index) => ({
    number: index + 1,
    tool: 'Read',
    subagent: null,
    outcome: 'completed',
    startedAt: at * 1000,
    endedAt: at * 1000 + 1000,
    ms: 1000,
    inputDigest: `d${index}`,
    ...more,
  }));
  linkRepeated(made, new Map());
  return made;
}

it('buildRows puts quick calls of one tool into one row, and opens it on demand', () => {
  const reads = calls(
    { at: 0 },
    { at: 1 },
    { at: 2, inputDigest: 'd0' },
    { at: 3, tool: 'Edit' },
    { at: 4, tool: 'Bash' },
    { at: 5, tool: 'Bash' },
    { at: 6, tool: 'Bash' },
  );
  const closed = buildRows(reads, [], {});
  expect(closed.map((row) => row.kind)).toEqual(['fold', 'call', 'call', 'call', 'call']);
  expect(closed[0]).toMatchObject({ number: 1, count: 3, different: 2, ms: 3000 });
  expect(buildRows(reads, [], { open: [1] })).toHaveLength(closed.length + 3);
});

it('buildRows shows failures, pauses and missing Events as rows of their own', () => {
  const request = { kind: 'gap', at: 8 * MINUTE, until: 20 * MINUTE, events: 3 } as const;
  const rows = buildRows(
    calls({ at: 0 }, { at: 1, outcome: 'failed' }, { at: 2 }, { at: 7 * 60 }, { at: 20 * 60 }),
    [request],
    {},
  );
  expect(rows.map((row) => row.kind)).toEqual([
    'call',
    'call',
    'call',
    'pause',
    'call',
    'gap',
    'call',
  ]);
});

it('buildRows puts a question into the row of its call, which then joins no fold', () => {
  const request = { call: 2, outcome: 'answered' } as Request;
  const question = { kind: 'request', at: 1500, until: 1800, request } as const;
  const rows = buildRows(calls({ at: 0 }, { at: 1 }, { at: 2 }), [question], {});
  expect(rows).toMatchObject([{ number: 1 }, { kind: 'call', request }, { number: 3 }]);
});

it('buildRows filters calls that failed, were slow, or had the same input before', () => {
  const given = calls(
    { at: 0, tool: 'Bash', inputDigest: 'a', outcome: 'failed' },
    { at: 1, inputDigest: 'a' },
    { at: 2, tool: 'Bash', inputDigest: 'a', ms: 10_000 },
    { at: 3, inputDigest: null },
    { at: 4, inputDigest: null },
  );
  const numbers = (only: 'failed' | 'repeated' | 'slow'): unknown[] =>
    buildRows(given, [], { only: [only] }).map((row) => 'number' in row && row.number);
  expect([numbers('failed'), numbers('repeated'), numbers('slow')]).toEqual([[1], [1, 3], [3]]);
  expect(countRows(given)).toEqual({ failed: 1, repeated: 2, slow: 1 });
  expect(given[2]?.firstSame?.number).toBe(1);
});

it('buildAxis gives little room to pauses and to waiting, and more to a longer one', () => {
  const axis = buildAxis(
    [
      [0, 10 * MINUTE],
      [500 * MINUTE, 600 * MINUTE],
    ],
    [[510 * MINUTE, 600 * MINUTE]],
  );
  const [, firstEnd, secondStart, secondEnd, end] = axis;
  expect(end).toEqual([600 * MINUTE, 1]);
  expect(firstEnd![1]).toBeGreaterThan(0.35);
  expect(secondStart![1] - firstEnd![1]).toBeLessThan(0.15);
  expect(end![1] - secondEnd![1]).toBeLessThan(secondStart![1] - firstEnd![1]);
});

it('the axis has room for more waits than a function can have arguments', () => {
  const waits = Array.from(
    { length: 150_000 },
    (_, index) => [2 * index + 1, 2 * index + 2] as const,
  );
  expect(buildAxis([[0, 400_000]], waits).at(-1)).toEqual([400_000, 1]);
});
