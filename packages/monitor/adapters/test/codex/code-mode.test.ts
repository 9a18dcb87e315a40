import { readFileSync } from 'node:fs';

import type { AepEvent } from '@aepkit/envelope';
import { describe, expect, it } from 'vitest';

import { observe } from '../../src/codex/index.js';
import { findScriptCalls } from '../../src/codex/script-calls.js';
import { transcript } from '../../src/codex/transcript.js';
import type { Sources, TranscriptStep } from '../../src/kit/index.js';
import { expectValid, feeder, testAdapter, types } from './support.js';

function readLines(name: string): string[] {
  const file = new URL(`../../recordings/codex/code-mode/${name}.jsonl`, import.meta.url);
  return readFileSync(file, 'utf8').trimEnd().split('\n');
}

function read(lines: readonly string[]) {
  const reader = transcript.createReader();
  return { reader, steps: lines.flatMap((line) => reader.read(line) ?? expect.fail(line)) };
}

function toEvents(steps: readonly TranscriptStep[], codex = testAdapter({ ceiling: 'full' })) {
  return steps
    .flatMap(({ payload, time, events }) => codex.handle(payload, { time, events }))
    .map(({ event }) => event);
}

/** Returns each call as its tool, the first line of its command, and its last status. */
function listCalls(events: readonly AepEvent[]): string[] {
  return events
    .filter(({ type }) => type === 'tool.requested')
    .map(({ id, subject, data }) => {
      const { command = '' } = data?.args as { command?: string };
      const end = events.findLast((event) => event.cause === id && event.data?.status);
      const what = command.replace('*** Begin Patch\n*** ', '').split('\n')[0];
      return [subject, what, end?.data?.status as string].filter(Boolean).join(' ');
    });
}

const line = (seconds: number, type: string, payload: object): string =>
  JSON.stringify({ timestamp: new Date(seconds * 1000).toISOString(), type, payload });

/** A turn with one script, which ends at second 5. */
function withScript(input: string, ...output: string[]): string[] {
  return [
    line(1, 'session_meta', { id: 's1', history_mode: 'paginated' }),
    line(1, 'event_msg', { type: 'task_started', turn_id: 't1' }),
    line(1, 'event_msg', { type: 'user_message', message: 'Go.' }),
    line(2, 'response_item', { type: 'custom_tool_call', call_id: 'c1', name: 'exec', input }),
    line(5, 'response_item', {
      type: 'custom_tool_call_output',
      call_id: 'c1',
      output: output.map((text) => ({ text })),
    }),
  ];
}

const FAILED = 'Script failed\nWall time 0.1 seconds\nOutput:\n';
const REJECTED = 'Script error:\nexec_command failed: CreateProcess { message: "Rejected(no)" }';

describe('an import', () => {
  it.each([
    [
      '0.177.3-calls',
      [
        'Bash echo one success',
        'Bash ls absent error',
        'apply_patch Add File: /home/dev/shop/tax.js success',
        'apply_patch Update File: nope.js error',
        'update_plan unknown',
        'Bash sleep 2; exit 3 error',
        'Bash sleep 2 success',
        'request_user_input_async unknown',
        'send_message_to_user_async unknown',
      ],
    ],
    [
      '0.177.3-denials',
      [
        'Bash touch one success',
        'Bash touch two denied',
        'apply_patch Add File: /home/dev/tax.js denied',
        'Bash touch three denied',
      ],
    ],
    [
      '0.177.3-review',
      [
        'Bash touch one success',
        'Bash touch two denied',
        'apply_patch Add File: /home/dev/tax.js denied',
        'Bash echo forbidden denied',
        'Bash touch hookdeny denied',
        'view_image unknown',
        'sleep unknown',
        'list_mcp_resources success',
        'Bash sh build.sh success',
      ],
    ],
    [
      '0.146.0',
      [
        'Bash echo one success',
        'Bash ls absent error',
        'apply_patch Update File: /home/dev/shop/cart.ts success',
      ],
    ],
  ])('of %s has the calls of its scripts once, and not the scripts', (name, calls) => {
    const { steps } = read(readLines(name));
    const events = toEvents(steps);
    expect(listCalls(events)).toEqual(calls);
    expect(new Set(steps.map(({ id }) => id)).size).toBe(steps.length);
    expect(steps.filter(({ time }) => time < (steps[0]?.time ?? 0))).toEqual([]);
    expectValid(events);
  });

  it('has a message that the agent sends during its work as soon as its line is read', () => {
    const lines = readLines('0.177.3-calls');
    const end = lines.findIndex((each) => each.includes('"AgentMessage"') && /jujube/.test(each));
    const last = read(lines.slice(0, end + 1)).steps.at(-1);
    expect(last?.events?.[0]?.data?.text).toBe('The jujube backup is broken.');
  });

  it.each([
    ['after the one that failed', 'await tools.exec_command({cmd:"a"}); await tools.f({})', 1],
    ['of which any may have failed', 'Promise.all([tools.shell({cmd:"a"}), tools.shell({})])', 0],
  ])('makes up no calls %s', (_, script, count) => {
    const calls = listCalls(toEvents(read(withScript(script, FAILED, REJECTED)).steps));
    expect(calls).toEqual(['Bash a denied'].slice(0, count));
  });

  it('does not take what a script prints for its error', () => {
    const done = FAILED.replace('failed', 'completed');
    const { steps } = read(withScript('await tools.exec_command({cmd:"cat log"})', done, REJECTED));
    expect(listCalls(toEvents(steps))).toEqual([]);
  });
});

describe.each([
  ['a denial', 'exec_command({cmd:"make"})', REJECTED, 'Bash', 'denied'],
  [
    'a failure',
    'apply_patch("make\\n")',
    'Script error:\napply_patch failed',
    'apply_patch',
    'error',
  ],
])('%s that only the error of a script shows', (_, call, error, tool_name, status) => {
  function endCallOf(time: number): readonly AepEvent[] {
    const codex = testAdapter({ ceiling: 'full' });
    for (const command of ['other', 'make']) {
      const members = { tool_name, tool_use_id: command, tool_input: { command } };
      codex.handle({ session_id: 's1', hook_event_name: 'PreToolUse', ...members }, { time });
    }
    const missed = read(withScript(`await tools.${call}`, FAILED, error)).steps.filter((step) =>
      transcript.missedHooks?.includes(step.payload.hook_event_name as string),
    );
    return toEvents(missed, codex);
  }

  it('ends the call that a hook has reported', () => {
    expect(endCallOf(3000)[0]?.data).toMatchObject({ tool: { call_id: 'make' }, status });
  });

  it('leaves a later call with the same input alone', () => {
    expect(endCallOf(6000)).toEqual([]);
  });
});

describe('the source of a script', () => {
  it.each([
    [`tools.f({ a: 'x\\n', "b": [1, true, null], })`, { a: 'x\n', b: [1, true, null] }],
    ['const cmd = `a\n\\`b\\``;\nawait tools.f({ cmd })', { cmd: 'a\n`b`' }],
    ['// tools.g()\ntext("tools.g()"); /* tools.g() */ tools.f("\\u00e9")', 'é'],
    ['tools.f(`a ${b}`)', undefined],
    ['tools.f("a" + b)', undefined],
    ['tools.f({ a: 1, b: c() })', { a: 1 }],
    ['tools.f({ a: ', {}],
    [`const a = "${'x'.repeat(600_000)}"; tools.f([a, a])`, undefined],
    [`tools.f(${'['.repeat(100_000)}`, undefined],
  ])('gives the input of call %# as far as it is literal', (source, input) => {
    expect(findScriptCalls(source)).toEqual([{ name: 'f', input }]);
  });
});

describe('the state of Codex', () => {
  function observeAfter(lines: readonly string[], hasLock = true) {
    const sources: Sources = {
      session: 's1',
      pid: undefined,
      turn: read(lines).reader.turn,
      readFile: (path) => (hasLock && path.endsWith('.lock') ? '' : undefined),
      findCommands: () => undefined,
    };
    return observe(sources);
  }

  it('names the turn that it is busy with', () => {
    const lines = readLines('0.177.3-subagent');
    const end = lines.findIndex((each) => each.includes('task_complete'));
    const run = toEvents(read(lines).steps).find(({ type }) => type === 'run.started')?.run;
    expect(run).toBeDefined();
    expect(observeAfter(lines.slice(0, end))).toMatchObject({ state: 'busy', run });
  });

  it('is busy while a subagent outlasts the turn, which ends with the subagent', () => {
    const lines = readLines('0.177.3-subagent');
    const before = lines.slice(0, lines.findIndex((each) => each.includes('task_complete')) + 1);
    expect(observeAfter(before)).toMatchObject({ state: 'busy', hasBackgroundWork: true });
    expect(observeAfter(before, false).state).toBe('idle');
    expect(types(toEvents(read(before).steps))).not.toContain('run.finished');
    expect(observeAfter(lines).state).toBe('idle');
    expect(types(toEvents(read(lines).steps))).toContain('run.finished');
  });

  it.each([
    ['auto_review', 'on-request', true],
    ['auto_review', 'untrusted', false],
    ['user', 'on-request', false],
    ['something-new', 'on-request', false],
  ])('with the reviewer %s and the policy %s says %s about review', (reviewer, policy, result) => {
    const context = { approvals_reviewer: reviewer, approval_policy: policy };
    const lines = [...withScript(''), line(6, 'turn_context', context)];
    expect(observeAfter(lines).isReviewed).toBe(result);
  });
});

it('a question during work outlasts its call, and a reply closes only its own', () => {
  const hook = feeder(testAdapter({ ceiling: 'full' }));
  const call = {
    turn_id: 't1',
    tool_name: 'request_user_input_async',
    tool_use_id: 'call_1',
    tool_input: { questions: [{ title: 'Where?', options: ['North'] }, { title: 'When?' }] },
  };
  const start = hook('UserPromptSubmit', { turn_id: 't1', prompt: 'Go.' });
  const asked = hook('PreToolUse', call);
  const ended = hook('PostToolUse', call);
  expect(types(ended)).toEqual(['tool.completed']);

  const questionItemId = JSON.stringify([call.tool_name, 'call_1', 0]);
  const reply = JSON.stringify([{ answer: 'North', question: 'Where?', questionItemId }]);
  const prompt = `<send_user_message_question_reply>\n${reply}\n</send_user_message_question_reply>`;
  const answered = hook('UserPromptSubmit', { turn_id: 't1', prompt });
  expect(answered).toMatchObject([
    { type: 'attention.answered', subject: asked[1]?.id },
    { type: 'attention.resolved' },
    { data: { text: 'Re: Where?\nNorth' } },
  ]);
  const stopped = hook('Stop', { turn_id: 't1' });
  expect(stopped[0]).toMatchObject({ type: 'attention.resolved', subject: asked[2]?.id });
  expectValid([...start, ...asked, ...ended, ...answered, ...stopped]);
});
