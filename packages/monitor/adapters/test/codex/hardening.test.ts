import type { AepEvent } from '@aepkit/envelope';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { adapter } from '../../src/codex/index.js';
import { AdapterError, type AdapterOptions, type HookAdapter } from '../../src/kit/index.js';
import { expectValid, feeder, LEVELS, sessions, testAdapter } from './support.js';

it('adapter leaves text out of members for identifiers', () => {
  const text = 'all of my secrets';
  const told = [
    ...feeder()('SessionStart', { source: text, model: text }),
    ...feeder()('UserPromptSubmit', { turn_id: text }),
    ...feeder()('PostCompact', { trigger: text }),
    ...feeder()('SubagentStart', { agent_id: 'a', agent_type: text }),
    ...feeder()('Stop', { turn_id: text }),
  ];
  expect(JSON.stringify(told)).not.toContain(text);
});

it('adapter accepts any input of a tool, and adds only a digest if it is not an object', () => {
  for (const tool_input of [
    null,
    'text',
    5,
    true,
    ['a'],
    {},
    JSON.parse('{"__proto__":{"command":"x"},"constructor":1}'),
  ] as unknown[]) {
    for (const ceiling of LEVELS) {
      const events = feeder(testAdapter({ ceiling }));
      expectValid([
        ...events('PreToolUse', { tool_name: 't', tool_input }),
        ...events('PermissionRequest', { tool_name: 't', tool_input }),
        ...events('PostToolUse', { tool_name: 't', tool_input, tool_response: tool_input }),
      ]);
    }
  }
});

it('the end of a call answers all requests about it', () => {
  const hook = feeder();
  const tool = { turn_id: 't', tool_name: 'Bash', tool_input: { command: 'curl' } };
  hook('UserPromptSubmit', { turn_id: 't' });
  hook('PreToolUse', { ...tool, tool_use_id: 'c' });
  hook('PermissionRequest', tool);
  hook('PermissionRequest', {
    ...tool,
    tool_input: { command: 'curl', description: 'network-access example.org' },
  });
  const events = hook('PostToolUse', { ...tool, tool_use_id: 'c', tool_response: '' });
  expect(events.filter(({ type }) => type === 'attention.answered')).toHaveLength(2);
  expect(hook('Stop', { turn_id: 't' })).toHaveLength(1);
});

it('adapter ends only the turn that a late hook names', () => {
  const hook = feeder();
  hook('UserPromptSubmit', { turn_id: 'a' });
  hook('UserPromptSubmit', { turn_id: 'b' });
  expect(hook('Stop', { turn_id: 'a' })).toEqual([]);
  expect(hook('PostToolUse', { turn_id: 'a', tool_name: 't' }).at(-1)?.run).toBe('a');
  expect(hook('Stop', { turn_id: 'b' })).toMatchObject([{ type: 'run.finished', run: 'b' }]);
  expect(
    hook('UserPromptSubmit', { turn_id: 'a' }).filter(({ type }) => type.startsWith('run.')),
  ).toEqual([]);
});

const member = fc.constantFrom(
  'turn_id',
  'tool_name',
  'tool_input',
  'tool_response',
  'tool_use_id',
  'agent_id',
  'agent_type',
  'trigger',
  'model',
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

/** Calls as the agent makes them, of two turns and a subagent, in any order and any number. */
const usual = fc
  .record({
    hook_event_name: fc.constantFrom(...adapter.hooks, 'Unknown'),
    session_id: fc.constantFrom('a', 'b'),
    turn_id: fc.constantFrom('t1', 't2'),
    tool_name: fc.constantFrom('Bash', 'apply_patch'),
    tool_input: fc.constantFrom(
      { command: 'a' },
      { command: 'b' },
      { command: 'a', description: 'why' },
    ),
    tool_response: fc.constantFrom('out', { isError: true }),
  })
  .chain((call) =>
    fc
      .record(
        { tool_use_id: fc.constantFrom('c1', 'c2', 'c3'), agent_id: fc.constantFrom('g1', 'g2') },
        { requiredKeys: [] },
      )
      .map((more) => ({ ...call, ...more })),
  );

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

it('adapter creates the same Events after a restart', async () => {
  await fc.assert(
    fc.asyncProperty(
      options,
      fc.array(usual, { maxLength: 16 }),
      fc.nat(16),
      async (given, calls, at) => {
        const unbroken = run(testAdapter(given), calls);
        let ids = 0;
        const createId = (): string => `id-${String((ids += 1)).padStart(4, '0')}`;
        const before = run(testAdapter({ ...given, createId }), calls.slice(0, at));
        const after = testAdapter({ ...given, createId });
        for (const session of ['a', 'b']) {
          await after.restore(
            session,
            before.filter((event) => event.session === session),
          );
        }
        expect([...before, ...run(after, calls.slice(at))]).toEqual(unbroken);
      },
    ),
    { numRuns: 60 },
  );
});
