import { describe, expect, it } from 'vitest';

import { type Action, call, play, read, toEvents } from './work.js';

const START: Action = [['tool.requested', { tool: { name: 'Bash' } }]];
const status = (value: string): Action => [['x.a.tool.status', { status: value }]];
const phase = (name: string): Action => [['progress.status', { phase: name }]];

/** Like `play`, but leaves the turn open. */
const playOpen = (...actions: readonly Action[]) => read(toEvents(actions).slice(0, -1));

it('a call with several commands lists them all', () => {
  const { calls } = play(call('run_commands', { commands: ['ls', 'pwd'] }, 'tool.completed', {}));
  expect(calls).toMatchObject([{ text: 'ls; pwd' }]);
});

it('a call of an unknown tool has no command, tests or line counts, whatever its input', () => {
  const { calls } = play(call('explain', { command: 'npm test' }, 'tool.completed', {}));
  expect(calls).toMatchObject([{ command: null, tests: null, linesAdded: null }]);
});

it.each([
  ['Bash', 'Error: no such file'],
  ['Read', 'Looking for a.ts'],
])('the error line of a failed %s call is "%s"', (tool, errorLine) => {
  const error = { message: 'Looking for a.ts\nError: no such file' };
  expect(play(call(tool, {}, 'tool.failed', { error })).calls).toMatchObject([{ errorLine }]);
});

it('an unknown status leaves a call running', () => {
  expect(playOpen(START, status('queued')).calls).toMatchObject([{ outcome: 'running' }]);
});

it('a denied call stays denied when newer open calls evict it', () => {
  const { calls } = play(START, status('denied'), ...Array<Action>(100).fill(START));
  expect(calls[0]?.outcome).toBe('denied');
});

it('a turn that ends without text or tokens adds no rows for them', () => {
  expect(play().activity).toMatchObject({ messages: 0, usages: 0 });
});

describe('around a pause', () => {
  it.each<[string, Action[], string[]]>([
    ["a call isn't held until the agent has paused", [phase('pausing'), START], ['running']],
    ['a call after the pause is held', [START, phase('paused'), START], ['running', 'held']],
    [
      'a held call that never ran counts as denied',
      [phase('paused'), START, [['x.a.tool.unfinished']]],
      ['denied'],
    ],
    [
      'a stop denies only the held calls',
      [START, phase('paused'), START, phase('cancelling')],
      ['running', 'denied'],
    ],
  ])('%s', (_title, actions, outcomes) => {
    expect(playOpen(...actions).calls.map(({ outcome }) => outcome)).toEqual(outcomes);
  });

  it('a repeated phase keeps its start time', () => {
    const { activity } = playOpen(phase('paused'), phase('paused'));
    expect(activity.phase).toEqual(playOpen(phase('paused')).activity.phase);
  });
});
