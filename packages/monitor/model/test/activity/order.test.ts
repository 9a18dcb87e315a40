import type { AepEvent, JsonObject } from '@aepkit/envelope';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import {
  addEvent,
  buildActivity,
  type Change,
  findForgottenRun,
  isNext,
  type SessionActivity,
} from '../../src/activity/index.js';
import { SOURCE, writer } from './events.js';

const TYPES = [
  'session.started',
  'session.ended',
  'run.started',
  'run.finished',
  'run.failed',
  'run.cancelled',
  'x.a.run.usage',
  'tool.requested',
  'tool.completed',
  'tool.failed',
  'tool.denied',
  'x.a.tool.unfinished',
  'attention.requested',
  'attention.answered',
  'attention.resolved',
  'attention.timeout',
  'progress.status',
];
const data: fc.Arbitrary<JsonObject> = fc.record(
  {
    tool: fc.record({
      name: fc.constantFrom('Bash', 'Read'),
      call_id: fc.constantFrom('a', 'b', 'c'),
    }),
    args_digest: fc.constantFrom('x', 'y', 'z'),
    prompt: fc.string(),
    duration_ms: fc.nat(5000),
    'gen_ai.usage.input_tokens': fc.nat(100),
    answer: fc.jsonValue() as fc.Arbitrary<never>,
    models: fc.jsonValue() as fc.Arbitrary<never>,
  },
  { requiredKeys: [] },
);
const events = fc
  .array(
    fc.record({
      type: fc.constantFrom(...TYPES),
      run: fc.constantFrom('r1', 'r2', 'r3', undefined),
      cause: fc.nat(30),
      at: fc.nat(100),
      data,
    }),
    { maxLength: 40 },
  )
  .map((given) => {
    const event = writer();
    return given.map(({ type, run, cause, ...more }) =>
      event(type, {
        ...more,
        ...(run === undefined ? {} : { run }),
        cause: `e${cause}`,
        subject: `e${cause}`,
      }),
    );
  });

/** Works like a store: it adds Events as they arrive, and starts again if one is late. */
function asTheyArrive(arriving: readonly AepEvent[]): {
  activity: SessionActivity;
  rows: Record<string, unknown>;
} {
  let rows: Record<string, unknown> = {};
  const write = ({ kind, row }: Change): void =>
    void (rows[`${kind} ${row.number}`] = structuredClone(row));
  let activity = buildActivity(SOURCE, 's', []);
  for (const [index, event] of arriving.entries()) {
    if (isNext(activity, event)) addEvent(activity, event).forEach(write);
    else {
      rows = {};
      activity = buildActivity(SOURCE, 's', arriving.slice(0, index + 1), write);
    }
    // A store keeps it as JSON in between.
    activity = JSON.parse(JSON.stringify(activity)) as SessionActivity;
  }
  return { activity, rows };
}

it('says the same in whatever order Events arrive', () => {
  fc.assert(
    fc.property(
      events.chain((ordered) =>
        fc.tuple(fc.constant(ordered), fc.shuffledSubarray(ordered, { minLength: ordered.length })),
      ),
      ([ordered, shuffled]) => {
        expect(asTheyArrive(shuffled)).toEqual(asTheyArrive(ordered));
      },
    ),
  );
});

it('counts each call, turn, request and token once', () => {
  fc.assert(
    fc.property(events, (ordered) => {
      const { activity, rows } = asTheyArrive(ordered);
      const sum = (kind: string, of: (row: Record<string, unknown>) => unknown): number =>
        Object.entries(rows).reduce(
          (total, [name, row]) =>
            total + (name.startsWith(`${kind} `) ? Number(of(row as Record<string, unknown>)) : 0),
          0,
        );
      expect(sum('call', () => 1)).toBe(activity.calls);
      expect(sum('call', ({ outcome }) => outcome === 'failed')).toBe(activity.failedCalls);
      expect(sum('call', ({ ms }) => ms)).toBe(activity.toolMs);
      expect(sum('turn', () => 1)).toBe(activity.turns);
      expect(sum('request', () => 1)).toBe(activity.requests);
      expect(sum('usage', ({ inputTokens }) => inputTokens)).toBe(activity.inputTokens);
      expect(ordered.filter(({ type }) => type === 'tool.requested').length).toBeLessThanOrEqual(
        activity.calls,
      );
    }),
  );
});

it('buildActivity skips a duplicate, and puts a later epoch after a higher seq', () => {
  const event = writer();
  const end = event('run.finished', { run: 'r', epoch: 2, at: 9 });
  const start = event('run.started', { run: 'r', epoch: 1 });
  expect(buildActivity(SOURCE, 's', [end, start, start])).toMatchObject({
    turns: 1,
    outcome: 'done',
  });
});

it("a turn's late start leaves its calls running, and needs no stored turn", () => {
  const event = writer();
  const activity = buildActivity(SOURCE, 's', [
    event('tool.requested', { run: 'r', at: 5 }),
    event('run.started', { run: 'r', at: 1 }),
  ]);
  expect(activity.openCalls).toMatchObject([{ outcome: 'running' }]);
  expect(findForgottenRun(activity, event('run.started', { run: 'next' }))).toBeUndefined();
});
