import type { AepEvent } from '@aepkit/envelope';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { adapter } from '../../src/gemini-cli/index.js';
import { AdapterError, type AdapterOptions, type HookAdapter } from '../../src/kit/index.js';
import { expectValid, feeder, LEVELS, sessions, testAdapter } from './support.js';

it('adapter leaves text out of members for identifiers', () => {
  const text = 'all of my secrets';
  const told = [
    ...feeder()('SessionStart', { source: text }),
    ...feeder()('PreCompress', { trigger: text }),
    ...feeder()('BeforeModel', { llm_request: { model: text } }),
    ...feeder()('Notification', { notification_type: text }),
    ...feeder()('AfterTool', { tool_name: 't', tool_response: { error: { type: text } } }),
  ];
  expect(JSON.stringify(told)).not.toContain(text);
});

it('adapter accepts any input and response of a tool, and adds only a digest if it is not an object', () => {
  for (const value of [
    null,
    'text',
    5,
    true,
    ['a'],
    {},
    JSON.parse('{"__proto__":{"error":"x"},"constructor":1,"error":null}'),
  ] as unknown[]) {
    for (const ceiling of LEVELS) {
      const events = feeder(testAdapter({ ceiling }));
      expectValid([
        ...events('BeforeTool', { tool_name: 't', tool_input: value }),
        ...events('AfterTool', { tool_name: 't', tool_input: value, tool_response: value }),
      ]);
    }
  }
});

it('adapter reads the report of a command in linear time', () => {
  for (const text of [
    'Exit Code: 1\n'.repeat(200_000),
    '\n'.repeat(2_000_000),
    'Background PIDs: '.repeat(100_000),
    `Command was cancelled ${' '.repeat(2_000_000)}`,
  ]) {
    const [event] = feeder()('AfterTool', {
      tool_name: 'run_shell_command',
      tool_response: { llmContent: text },
    });
    expect(event?.type).toBe('tool.completed');
  }
});

const member = fc.constantFrom(
  'tool_name',
  'tool_input',
  'tool_response',
  'llm_request',
  'llm_response',
  'notification_type',
  'message',
  'trigger',
  'source',
  'prompt',
  'cwd',
  'timestamp',
);
const hostile = fc
  .tuple(
    fc.constantFrom('a', 'b'),
    fc.constantFrom(...adapter.hooks, 'Unknown', '', '.', 'ÄÖ', '__proto__', 'constructor'),
    fc.dictionary(member, fc.oneof(fc.string({ unit: 'binary' }), fc.jsonValue())),
  )
  .map(([session_id, hook_event_name, members]) => ({ ...members, session_id, hook_event_name }));

/** Calls as the agent makes them, of two sessions, in any order and any number. */
const usual = fc.record({
  hook_event_name: fc.constantFrom(...adapter.hooks, 'Unknown'),
  session_id: fc.constantFrom('a', 'b'),
  timestamp: fc.constantFrom('2026-11-30T06:53:17.905Z', '2026-11-30T06:53:16.905Z', ''),
  tool_name: fc.constantFrom('run_shell_command', 'read_file'),
  tool_input: fc.constantFrom({ command: 'a' }, { command: 'b' }),
  tool_response: fc.constantFrom(
    { llmContent: 'Output: x\nExit Code: 1' },
    { error: { type: 'e', message: 'why' } },
    { returnDisplay: [[{ text: 'x' }]] },
  ),
  trigger: fc.constantFrom('auto', 'manual'),
  notification_type: fc.constant('ToolPermission'),
});

function run(tested: HookAdapter, calls: readonly object[]): AepEvent[] {
  const events: AepEvent[] = [];
  for (const call of calls) {
    try {
      for (const { event } of tested.handle(call)) events.push(event);
    } catch (error) {
      if (!(error instanceof AdapterError)) throw error;
    }
  }
  return events;
}

const options = fc.record(
  {
    ceiling: fc.constantFrom(...LEVELS),
    ceilings: fc.dictionary(
      fc.constantFrom('tool', 'run', 'attention', 'session', 'x'),
      fc.constantFrom(...LEVELS),
    ),
  },
  { requiredKeys: [] },
) as fc.Arbitrary<Partial<AdapterOptions>>;

it('adapter returns valid Events or throws an error with a code for any JSON', () => {
  fc.assert(
    fc.property(
      options,
      fc.array(hostile, { maxLength: 12 }),
      (given, calls) => void expectValid(run(testAdapter(given), calls)),
    ),
    { numRuns: 50 },
  );
});

it('adapter creates a valid stream for any order of calls, also repeated ones', () => {
  fc.assert(
    fc.property(
      options,
      fc.array(usual, { maxLength: 24 }),
      (given, calls) => void expectValid(run(testAdapter(given), calls)),
    ),
    { numRuns: 50 },
  );
  const all = sessions.flat().map(({ payload }) => payload);
  fc.assert(
    fc.property(
      options,
      fc.shuffledSubarray([...all, ...all]),
      (given, calls) => void expectValid(run(testAdapter(given), calls)),
    ),
    { numRuns: 8 },
  );
});
