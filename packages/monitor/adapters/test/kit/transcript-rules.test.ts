// A stranger's reader that takes no care: each line is a hook call, passed on as it is.
import { plainType } from '@aepkit/model/activity/vendor-events';
import { expect, it } from 'vitest';

import {
  commonSpec,
  defineAdapter,
  deriveIdempotencyKey,
  type TranscriptReader,
  transcriptStep,
  withRules,
} from '../../src/kit/index.js';

type Call = readonly [hook: string, turn: string, members?: object];

const adapter = defineAdapter(commonSpec('demo'));

const prompt = (turn: string, text?: string): Call => ['UserPromptSubmit', turn, { prompt: text }];
const answer = (turn: string, text?: string): Call => [
  'Stop',
  turn,
  { last_assistant_message: text },
];
const error = (turn: string): Call => ['StopFailure', turn, { error_details: 'Overloaded' }];
const tool = (turn: string, members?: object): Call => [
  'PreToolUse',
  turn,
  { tool_name: 'ls', tool_call_id: 'c1', ...members },
];
const REMINDER = '<system-reminder>Some tools load later.</system-reminder>';
const NOTICE = '<task-notification><summary>Built</summary></task-notification>';

/** Returns the Events of a finished file. Each argument is a line with one call or several. */
function read(...lines: readonly (Call | readonly Call[])[]): string[] {
  let time = 0;
  const careless: TranscriptReader = {
    version: undefined,
    end: () => [],
    read(index) {
      const line = lines[Number(index)] ?? [];
      const calls = (typeof line[0] === 'string' ? [line] : line) as readonly Call[];
      return calls.map(([hook, turn, members = {}]) => {
        time += 1000;
        const common = { session_id: 's', hook_event_name: hook, turn_id: turn };
        return transcriptStep(common, { id: `${hook} ${turn}`, time, members });
      });
    },
  };
  const reader = withRules(careless, adapter);
  const steps = [...lines.flatMap((_, index) => reader.read(String(index)) ?? []), ...reader.end()];
  const hooks = adapter.create({ host: 'box', ceiling: 'full', namedRuns: true });
  const events = steps.flatMap(({ id, payload, ...options }) =>
    hooks.handle(payload, { idempotencyKey: deriveIdempotencyKey(id), ...options }),
  );
  expect(new Set(events.map(({ event }) => event.id)).size).toBe(events.length);
  return events.map(({ event: { run, type, data } }) =>
    [run, plainType(type), data?.prompt ?? data?.summary].filter(Boolean).map(String).join(' '),
  );
}

it('a retry after an error continues the turn, even if the reader starts another', () => {
  const lines = [prompt('a', 'Go'), error('a'), prompt('b'), error('b'), prompt('c')];
  expect(read(...lines, answer('c', 'Done'))).toEqual([
    'a run.started Go',
    'a run.continued',
    'a run.continued',
    'a run.finished Done',
  ]);
});

it('a call after an error takes the failure back, but that of a subagent does not', () => {
  expect(read(prompt('a', 'Go'), error('a'), tool('a'))).not.toContain('a run.failed');
  expect(read(prompt('a', 'Go'), error('a'), tool('a', { agent_id: 'x' }))).toContain(
    'a run.failed',
  );
});

it.each<[string, Call[]]>([
  ['the end of the file', []],
  ['a prompt', [prompt('b', 'Again')]],
  ['a prompt without text', [prompt('b', ''), answer('b', 'Done')]],
  ['a notice', [prompt('b', NOTICE), answer('b', 'Done')]],
  ['a reminder that leads to nothing', [prompt('b', REMINDER), ['Interrupt', 'b']]],
  ['the tokens of a title', [['Usage', 'a', { input: 5 }]]],
  ['the end of the session', [['SessionEnd', 'a']]],
])('an error fails its turn if only %s follows', (_, rest) => {
  const events = read(prompt('a', 'Go'), error('a'), ...rest);
  expect(events.filter((event) => /^a run\.(?!usage)/.test(event))).toEqual([
    'a run.started Go',
    'a run.failed',
  ]);
});

it('a reminder during a turn starts none, and the answer before it is kept', () => {
  const reminded = [answer('a', 'Soon'), prompt('b', REMINDER)];
  expect(read(prompt('a', 'Go'), reminded, answer('b', 'Done'))).toEqual([
    'a run.started Go',
    'a run.answer Soon',
    'a run.continued',
    'a run.finished Done',
  ]);
});

it('a turn that is stopped after a reminder counts as stopped', () => {
  const reminded = [answer('a'), prompt('b', REMINDER)];
  expect(read(prompt('a', 'Go'), reminded, ['Interrupt', 'b']).at(-1)).toBe('a run.cancelled');
});

it('a notice during a turn does not cancel it', () => {
  const noticed: Call[] = [['Interrupt', 'a'], prompt('b', NOTICE)];
  expect(read(prompt('a', 'Go'), noticed, answer('b', 'Done')).at(-1)).toBe('a run.finished Done');
});

it('work without a prompt between turns has a named notice, and a bare reminder has no turn', () => {
  const first = [prompt('a', 'Go'), answer('a', 'Done')];
  expect(read(...first, prompt('b'), answer('b', 'More')).slice(2)).toEqual([
    'b run.started The agent continued without a prompt',
    'b run.finished More',
  ]);
  expect(read(...first, prompt('b', REMINDER), answer('b'))).toHaveLength(2);
  expect(read(prompt('z', REMINDER), ['Interrupt', 'z'], ...first)).toHaveLength(2);
});

it('an answer or an error after the end of a turn is not lost', () => {
  const first = [prompt('a', 'Go'), answer('a', 'Done')];
  expect(read(...first, answer('a', 'More')).at(-1)).toBe('a run.answer More');
  expect(read(...first, error('a')).at(-1)).toBe('a run.error');
});

it('a call without a result is unfinished at the end of the file, in whichever turn', () => {
  expect(read(prompt('a', 'Go'), answer('a', 'Done'), tool('a')).at(-1)).toBe('a tool.unfinished');
  const result: Call = ['PostToolUse', 'a', { tool_name: 'ls', tool_call_id: 'c1' }];
  expect(read(prompt('a', 'Go'), tool('a'), result).at(-1)).toBe('a tool.completed');
});
