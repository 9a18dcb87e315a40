import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { describe, expect, it } from 'vitest';

import { joinOutput } from '../../src/activity/index.js';
import { type Action, call, edit, NEXT_TURN, read, toEvents } from './work.js';

const EARLY = 'Tests  2 passed (2)\n';
const PASSED = 'Tests  3 passed (3)\n';
const FAILED = 'Error: off by a cent\nTests  1 failed | 2 passed (3)\n';

const use = (tool: string, input: JsonObject, result: JsonValue): Action =>
  call(tool, input, 'tool.completed', { result });
const exited = (task: string, code: number, result?: string): Action => [
  ['x.a.tool.exited', { task, exit_code: code, ...(result && { result }) }],
];
const chunk = (state: string, text: string): string =>
  `Chunk ID: 0a\nWall time: 1.0 seconds\nProcess ${state}\nOriginal token count: 9\nOutput:\n${text}`;
const RUNNING = 'running with session ID 7';
const IN_BACKGROUND = { stdout: '', backgroundTaskId: 'b1' };

function play(...actions: readonly Action[]) {
  const events = toEvents(actions);
  const played = read(events);
  const ids = JSON.parse(played.calls[0]?.outputEvents ?? '[]') as string[];
  const output = joinOutput(ids.map((id) => events.find((event) => event.id === id)?.data));
  return { ...played, output };
}

/** By agent: the result of a launch, and how it learns the rest of the output and the exit code. */
const AGENTS: [agent: string, launched: JsonValue, end: (rest: string, code: number) => Action][] =
  [
    [
      'Codex',
      chunk(RUNNING, EARLY),
      (rest, code) => [
        ...use('write_stdin', { session_id: 7, chars: '' }, chunk(RUNNING, rest)),
        ...use('write_stdin', { session_id: 7 }, chunk(`exited with code ${code}`, '')),
      ],
    ],
    [
      'Claude Code',
      IN_BACKGROUND,
      (rest, code) => [
        ...exited('b1', code),
        ...use(
          'Read',
          { file_path: '/tmp/tasks/b1.output' },
          { file: { content: `${EARLY}${rest}\n[exited with code ${code}]\n` } },
        ),
      ],
    ],
    [
      'Claude Code with TaskOutput',
      IN_BACKGROUND,
      (rest, exitCode) => [
        ...use('TaskOutput', { task_id: 'b1' }, { task: { output: EARLY, exitCode: null } }),
        ...use('TaskOutput', { task_id: 'b1' }, { task: { output: EARLY + rest, exitCode } }),
      ],
    ],
    [
      'Claude Code with BashOutput',
      IN_BACKGROUND,
      (rest, exitCode) => [
        ...use('BashOutput', { bash_id: 'b1' }, { shellId: 'b1', stdout: EARLY.trim() }),
        ...use('BashOutput', { bash_id: 'b1' }, { shellId: 'b1', stdout: rest.trim(), exitCode }),
      ],
    ],
    [
      'a subagent of Claude Code',
      'Command running in background with ID: b1. Output is being written to: /a',
      (rest, code) =>
        use(
          'TaskOutput',
          { task_id: 'b1' },
          `<retrieval_status>success</retrieval_status>\n\n<exit_code>${code}</exit_code>\n\n<output>\n${EARLY}${rest}</output>`,
        ),
    ],
    [
      'Copilot CLI',
      `${EARLY}<command with shellId: 3 is still running after 30 seconds.>`,
      (rest, code) =>
        code === 0
          ? use(
              'read_bash',
              { shellId: '3' },
              `${EARLY}${rest}<shellId: 3 completed with exit code 0>`,
            )
          : call('read_bash', { shellId: '3' }, 'tool.failed', {
              error: { message: `Exit code ${code}\n${EARLY}${rest}` },
            }),
    ],
    [
      'Kimi Code',
      'task_id: bash-a\npid: 9\nstatus: running',
      (rest, code) =>
        use(
          'TaskOutput',
          { task_id: 'bash-a' },
          `Wall time: 9 seconds\nretrieval_status: success\nexit_code: ${code}\noutput_truncated: false\n\n[output]\n${EARLY}${rest}`,
        ),
    ],
    [
      'OpenCode',
      'Command moved to the background (shell ID: sh_1).',
      (rest, code) => exited('sh_1', code, EARLY + rest),
    ],
    [
      'Qwen Code',
      { llmContent: 'Background shell started.\nid: bg_1\npid: 9' },
      (rest, code) => exited('bg_1', code, EARLY + rest),
    ],
  ];

describe.each(AGENTS)('a command that outlasts its call in %s', (_agent, launched, end) => {
  const launch = (command = 'npm test') => use('Bash', { command }, launched);

  it('has no result while it runs', () => {
    expect(play(launch()).activity.tests).toBeNull();
  });

  it('is one call with its whole output, its exit status and its time', () => {
    const { activity, calls, turns, output } = play(launch(), NEXT_TURN, end(FAILED, 2));
    const tests = { tests: 'failed', testsPassed: 4, testsFailed: 1 };
    expect(calls).toMatchObject([
      { ...tests, outcome: 'failed', exitCode: 2, errorLine: 'Error: off by a cent' },
    ]);
    expect(output).toBe(EARLY + FAILED);
    expect(activity).toMatchObject({ ...tests, calls: 1, failedCalls: 1, toolMs: calls[0]?.ms });
    expect(activity.toolMs).toBeGreaterThan(3000);
    expect(turns).toMatchObject([tests, { calls: 0 }]);
  });

  it('passes by its whole output if the line hides its status', () => {
    expect(play(launch('npm test || true'), end(PASSED, 0)).calls).toMatchObject([
      { outcome: 'completed', tests: 'passed', testsPassed: 5 },
    ]);
  });

  it('has not tested an edit that came meanwhile', () => {
    expect(play(launch(), edit('a.ts'), end(PASSED, 0)).activity.tests).toBe('stale');
  });

  it('has no result and takes no time if it was killed', () => {
    expect(play(launch(), end(PASSED, 143)).activity).toMatchObject({ tests: null, toolMs: 1000 });
  });

  it('lists its commit once', () => {
    expect(
      play(launch('git commit -am Fix'), end('[main 1a2b3c4] Fix\n', 0)).activity.commits,
    ).toBe(1);
  });
});

it.each([
  [
    'Command moved to background (PID: 9).',
    'read_background_output',
    { pid: 9 },
    'Full Log Output:',
  ],
])(
  'after "%s", polls without an exit status prove only a failure',
  (launched, tool, input, heading) => {
    const poll = (text: string) =>
      play(
        use('shell', { command: 'npm test' }, launched),
        use(tool, input, `${heading}\n${text}`),
      );
    expect(poll(PASSED)).toMatchObject({ calls: [{ tests: null }], output: PASSED });
    expect(poll(FAILED).calls).toMatchObject([{ tests: 'failed' }]);
  },
);

it('an early look at the output and a hidden exit status make no pass', () => {
  const look = use('TaskOutput', { task_id: 'b1' }, { task: { output: EARLY } });
  const launch = use('Bash', { command: 'npm test | cat' }, IN_BACKGROUND);
  expect(play(launch, look, exited('b1', 0)).activity.tests).toBeNull();
});

it("typed input and the poll of a subagent's task keep their rows", () => {
  const { calls } = play(
    use('Bash', { command: 'psql' }, chunk(RUNNING, '')),
    use('write_stdin', { session_id: 7, chars: 'DROP TABLE carts;\n' }, chunk(RUNNING, '')),
    use('TaskOutput', { task_id: 'a1' }, 'The audit is done.'),
  );
  expect(calls.map(({ outcome }) => outcome)).toEqual(['completed', 'completed', 'completed']);
});

const hooks = call('Bash', { command: 'npm test' }, 'tool.completed', {
  status: 'unknown',
  result: FAILED,
});
const [start, lastPart] = [hooks.slice(0, 1), hooks.slice(1)];
const whole: Action = [
  ...exited('c2', 1, EARLY + FAILED),
  ['x.a.tool.status', { status: 'error' }],
];
const left: Action = [['x.a.tool.unfinished'], ...NEXT_TURN];

it.each([
  ['after the hook', [lastPart, whole]],
  ['before the hook', [whole, lastPart]],
  ['in a later turn', [left, whole]],
  ['after the hook in a later turn', [left, lastPart, whole]],
])("Codex's transcript completes a polled command %s", (_when, actions) => {
  expect(play(start, ...actions)).toMatchObject({
    activity: { failedCalls: 1 },
    calls: [{ outcome: 'failed', exitCode: 1, testsPassed: 4 }],
    output: EARLY + FAILED,
  });
});

describe('reports that must not change a call', () => {
  const launch = use('exec_command', { cmd: 'npm test' }, chunk(RUNNING, EARLY));

  it("only a shell call can launch a task, whatever another tool's result says", () => {
    const { calls } = play(use('WebFetch', {}, chunk(RUNNING, '')), exited('7', 1));
    expect(calls).toMatchObject([{ outcome: 'completed' }]);
  });

  it("a call isn't a poll just because its input has the id of a task", () => {
    expect(play(launch, use('get_issue', { id: 7 }, 'Open')).calls).toHaveLength(2);
  });

  it('a poll that was reported as unfinished can still deliver the exit code', () => {
    const poll = use('write_stdin', { session_id: 7 }, chunk('exited with code 1', FAILED));
    const { calls } = play(launch, poll.toSpliced(1, 0, ['x.a.tool.unfinished']));
    expect(calls).toMatchObject([{ outcome: 'failed' }]);
  });

  it('complete output is final', () => {
    expect(play(launch, exited('7', 0, PASSED), exited('7', 0, FAILED)).output).toBe(PASSED);
  });

  it("an empty report doesn't erase earlier output", () => {
    expect(
      play(launch, [['x.a.tool.exited', { task: '7', exit_code: 0, result: '' }]]).output,
    ).toBe(EARLY);
  });
});
