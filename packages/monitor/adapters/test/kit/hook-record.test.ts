import { digest, parseEvent } from '@aepkit/envelope';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { RECORD_VERSION } from '../../src/kit/hook-record.js';
import { AdapterError } from '../../src/kit/index.js';
import { definition, stored, testAdapter } from './support.js';

const event = { type: 'progress.status', capture: 'metadata', data: {} };
const good = {
  v: RECORD_VERSION,
  agent: 'testy',
  hook: 'Tool',
  session: 's',
  time: 1,
  ceiling: 'metadata',
  ceilings: {},
  events: [event],
};
const withEvent = (members: object): object => ({ ...good, events: [{ ...event, ...members }] });
const deep = JSON.parse(`{"a":${'['.repeat(100_000)}${']'.repeat(100_000)}}`) as object;

it.each<[unknown, string]>([
  [null, '$'],
  [[], '$'],
  [{}, '$.v'],
  [{ ...good, v: 1 }, '$.v'],
  [{ ...good, agent: 'other' }, '$.agent'],
  [{ ...good, hook: undefined }, '$.hook'],
  [{ ...good, session: 'x'.repeat(513) }, '$.session'],
  [{ ...good, time: -1 }, '$.time'],
  [{ ...good, time: 1e15 }, '$.time'],
  [{ ...good, ceiling: 'all' }, '$.ceiling'],
  [{ ...good, ceilings: { tool: 'all' } }, '$.ceilings.tool'],
  [{ ...good, key: 'k' }, '$.key'],
  [{ ...good, run: 'a b' }, '$.run'],
  [{ ...good, prompt: 'content' }, '$'],
  [{ ...good, events: {} }, '$.events'],
  [{ ...good, events: Array.from({ length: 101 }, () => event) }, '$.events'],
  [{ ...good, events: [5] }, '$.events[0]'],
  [withEvent({ prompt: 'words', content: 'content' }), '$.events[0]'],
  [withEvent({ type: 'control.accepted' }), '$.events[0].type'],
  [withEvent({ type: 'attention.routed' }), '$.events[0].type'],
  [withEvent({ capture: 'all' }), '$.events[0].capture'],
  [withEvent({ data: deep }), '$.events'],
  [withEvent({ tool: {} }), '$.events[0].tool.name'],
  [withEvent({ tool: { name: 'T', args: 'content' } }), '$.events[0].tool'],
])(
  'a record that is invalid is rejected with its place and without its content: %#',
  (record, path) => {
    expect(() => testAdapter().parse(record)).toThrow(
      expect.objectContaining({
        name: 'AdapterError',
        code: 'invalid-record',
        path,
        message: expect.not.stringMatching(/content$/) as string,
      }),
    );
  },
);

it('a record makes the Events of its call, whatever the payload has', () => {
  const member = fc.constantFrom(
    'tool',
    'id',
    'input',
    'result',
    'prompt',
    'message',
    'error',
    'form',
    'schema',
    'values',
    'ok',
    'turn',
    'model',
    'cwd',
    'ids',
    'subagent',
  );
  const calls = fc.tuple(
    fc.constantFrom(...definition.hooks, 'Unknown', 'ÄÖ', '__proto__'),
    fc.dictionary(member, fc.oneof(fc.string({ unit: 'binary' }), fc.jsonValue())),
  );
  fc.assert(
    fc.property(
      fc.constantFrom('none', 'metadata', 'redacted', 'full'),
      fc.array(calls, { maxLength: 12 }),
      (ceiling, given) => {
        const [whole, parts] = [testAdapter({ ceiling }), testAdapter({ ceiling })];
        for (const [hook_event_name, members] of given) {
          const payload = {
            ...members,
            session_id: 's',
            hook_event_name,
            ids: Array.isArray(members.ids) ? members.ids : [],
          };
          let record: ReturnType<typeof parts.read>;
          try {
            record = parts.read(payload);
          } catch (error) {
            if (!(error instanceof AdapterError)) throw error;
            expect(() => whole.handle(payload)).toThrow(AdapterError);
            continue;
          }
          const events = parts.place(parts.parse(stored(record)));
          expect(events).toEqual(whole.handle(payload));
          for (const { json, event: made } of events) expect(parseEvent(json).event).toEqual(made);
        }
      },
    ),
    { numRuns: 150 },
  );
});

it('a lowered record keeps its original digest, but not text in its place', () => {
  const digestAfter = (args_digest: string): unknown => {
    const requested = {
      type: 'tool.requested',
      capture: 'full',
      data: { tool: { name: 'T' }, args: { a: 1 }, args_digest },
    };
    return testAdapter().parse({ ...withEvent(requested), ceiling: 'full' }).events[0]?.data
      ?.args_digest;
  };
  expect([digestAfter('0'.repeat(32)), digestAfter('content')]).toEqual([
    '0'.repeat(32),
    digest({ a: 1 }),
  ]);
});

it.each(['metadata', 'redacted'] as const)(
  'the content of a vendor type in a record is lowered to %s',
  (ceiling) => {
    const record = {
      ...withEvent({ type: 'x.testy.run.error', capture: 'full', data: { message: 'content' } }),
      ceiling: 'full',
    };
    const data = ceiling === 'redacted' ? { message: '***' } : undefined;
    expect(testAdapter({ ceiling }).parse(record).events).toEqual([
      { type: 'x.testy.run.error', capture: ceiling, data },
    ]);
  },
);

it('a record can be any JSON', () => {
  const names = [
    'v',
    'agent',
    'hook',
    'session',
    'time',
    'ceiling',
    'ceilings',
    'run',
    'key',
    'events',
    'endedCalls',
  ];
  const events = fc.array(
    fc
      .dictionary(
        fc.constantFrom(
          'type',
          'capture',
          'data',
          'subject',
          'severity',
          'marks',
          'fields',
          'unless',
          'tool',
        ),
        fc.jsonValue(),
      )
      .map((members) => ({ ...event, ...members })),
  );
  fc.assert(
    fc.property(
      fc.dictionary(fc.constantFrom(...names), fc.jsonValue(), { maxKeys: 2 }),
      events,
      (members, given) => {
        const adapter = testAdapter();
        for (const record of [
          { ...good, ...members },
          { ...good, events: given },
        ]) {
          try {
            for (const { json, event: made } of adapter.place(adapter.parse(record))) {
              expect(parseEvent(json).event).toEqual(made);
            }
          } catch (error) {
            if (!(error instanceof AdapterError) && (error as Error).name !== 'EnvelopeError') {
              throw error;
            }
          }
        }
      },
    ),
  );
});
