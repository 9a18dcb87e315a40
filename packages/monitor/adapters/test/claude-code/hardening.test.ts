import { parseEvent } from '@aepkit/envelope';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { adapter as definition } from '../../src/claude-code/index.js';
import { AdapterError } from '../../src/kit/index.js';
import { testAdapter } from './support.js';

it('adapter treats hostile keys of an elicitation as data', () => {
  const payload: unknown = JSON.parse(
    '{"session_id":"s","hook_event_name":"Elicitation","requested_schema":{"properties":{"__proto__":{"type":"number"},"constructor":{"enum":["a"]}}}}',
  );
  const adapter = testAdapter();
  expect(adapter.handle(payload)[0]?.json).toContain('"id":"__proto__"');
  const result: unknown = JSON.parse(
    '{"session_id":"s","hook_event_name":"ElicitationResult","action":"accept","content":{"__proto__":5,"constructor":"a"}}',
  );
  expect(adapter.handle(result)[0]?.json).toContain('"values":{"__proto__":5,"constructor":"a"}');
  expect(Object.hasOwn(Object.prototype, 'values')).toBe(false);
});

it('adapter limits the size of forms', () => {
  const properties = Object.fromEntries(
    Array.from({ length: 5000 }, (_, index) => [`k${index}`, { type: 'string' }]),
  );
  const [event] = testAdapter().handle({
    session_id: 's',
    hook_event_name: 'Elicitation',
    requested_schema: { properties },
  });
  expect((event?.event.data?.fields as unknown[]).length).toBe(100);
});

it('adapter returns valid Events or throws an error with a code for any JSON', () => {
  const hooks = fc.constantFrom(...definition.hooks, 'Unknown', '', '.', 'ÄÖ');
  const member = fc.constantFrom(
    'tool_name',
    'tool_input',
    'tool_response',
    'tool_use_id',
    'tool_calls',
    'prompt_id',
    'error',
    'requested_schema',
    'content',
    'action',
    'notification_type',
    'agent_id',
    'task_id',
    'trigger',
    'model',
    'source',
  );
  const payloads = fc
    .tuple(
      fc.constantFrom('a', 'b'),
      hooks,
      fc.dictionary(member, fc.oneof(fc.string({ unit: 'binary' }), fc.jsonValue())),
    )
    .map(([session_id, hook_event_name, members]) => ({ ...members, session_id, hook_event_name }));
  fc.assert(
    fc.property(fc.array(payloads, { maxLength: 12 }), (calls) => {
      const adapter = testAdapter();
      for (const call of calls) {
        try {
          for (const { json, event } of adapter.handle(call)) {
            expect(parseEvent(json).event).toEqual(event);
          }
        } catch (error) {
          if (!(error instanceof AdapterError)) throw error;
        }
      }
    }),
  );
});

it.each<[string, object]>([
  [
    'names of fields',
    {
      requested_schema: {
        properties: Object.fromEntries(
          Array.from({ length: 60 }, (_, n) => [`${n}${'x'.repeat(40_000)}`, { type: 'string' }]),
        ),
      },
    },
  ],
  [
    'choices',
    {
      requested_schema: {
        properties: Object.fromEntries(
          Array.from({ length: 100 }, (_, n) => [
            `f${n}`,
            { enum: Array.from({ length: 100 }, (__, m) => `${m}${'\u0001'.repeat(500)}`) },
          ]),
        ),
      },
    },
  ],
])('adapter shortens a form with excessive %s, and still makes the request', (_, members) => {
  const adapter = testAdapter();
  const record = adapter.read({ session_id: 's', hook_event_name: 'Elicitation', ...members });
  expect(Buffer.byteLength(JSON.stringify(record))).toBeLessThan(1_048_576);
  const [event] = adapter.place(record);
  expect(event?.event.type).toBe('attention.requested');
  expect((event?.event.data?.fields as unknown[]).length).toBeGreaterThan(0);
});

it('adapter limits the size of the record of an answer or a batch', () => {
  const adapter = testAdapter();
  const content = Object.fromEntries(
    Array.from({ length: 90 }, (_, n) => [`${n}${'x'.repeat(40_000)}`, 1]),
  );
  const tool_calls = Array.from({ length: 1000 }, (_, n) => ({
    tool_use_id: `${n}${'\u0001'.repeat(500)}`,
  }));
  for (const call of [
    { hook_event_name: 'ElicitationResult', action: 'accept', content },
    { hook_event_name: 'PostToolBatch', tool_calls },
  ]) {
    const record = adapter.read({ session_id: 's', ...call });
    expect(Buffer.byteLength(JSON.stringify(record))).toBeLessThan(1_048_576);
    adapter.place(record);
  }
});
