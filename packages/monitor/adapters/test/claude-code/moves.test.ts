import { expect, it } from 'vitest';

import { observe } from '../../src/claude-code/index.js';
import { transcript } from '../../src/claude-code/transcript.js';
import { feeder, testAdapter, types } from './support.js';

const SPARE = { agent_type: 'claude' };
const PROMPT = { type: 'user', message: { content: 'Migrate' }, turnPromptId: 'p1' };
const MOVE = { type: 'continued-in', continuedInSessionId: 'new' };

function observeStatus(members: object) {
  const status = { sessionId: 's1', status: 'busy', statusUpdatedAt: 1, updatedAt: 2, ...members };
  const readFile = () => JSON.stringify(status);
  return observe({ session: 's1', pid: 1, turn: undefined, readFile, findCommands: () => [] });
}

function respond(requestSessionId: string, reason: 'tool_use' | 'end_turn') {
  const content = [{ type: 'text', text: 'On it.' }];
  const message = { id: requestSessionId, content, stop_reason: reason, usage: {} };
  return { type: 'assistant', requestSessionId, message };
}

function read(sessionId: string, lines: readonly object[]) {
  const reader = transcript.createReader();
  const steps = lines.flatMap((line, index) => {
    const common = { sessionId, uuid: `u${index}`, timestamp: new Date(index * 1000) };
    return reader.read(JSON.stringify({ ...common, ...line })) ?? [];
  });
  return { steps, move: reader.move };
}

it('a parked session ends without a crash', () => {
  const adapter = testAdapter();
  feeder(adapter)('UserPromptSubmit');
  const events = adapter.reconcile('s1', observeStatus({ parkedJobId: 'job' }));
  expect(events.map(({ event }) => event.type)).toEqual(['run.cancelled', 'session.ended']);
});

it('only a job is in the background', () => {
  expect(observeStatus({ kind: 'bg' }).isInBackground).toBe(true);
  expect(observeStatus({ kind: 'interactive' }).isInBackground).toBeUndefined();
});

it("the agent list's notification about another session is no request", () => {
  expect(feeder()('Notification', { notification_type: 'agent_needs_input' })).toEqual([]);
});

it.for(['SessionStart', 'SessionEnd'])("%s doesn't open a spare session", (hook) => {
  const adapter = testAdapter();
  const isStray = (members: object) =>
    adapter.isStray(adapter.read({ session_id: 's1', hook_event_name: hook, ...members }));
  expect([isStray(SPARE), isStray({})]).toEqual([true, false]);
  const events = feeder(adapter)('UserPromptSubmit', SPARE);
  expect(types(events)).toEqual(['session.started', 'run.started']);
  expect(isStray(SPARE)).toBe(false);
});

it.for([
  ['before the first response', [], 'p1'],
  ['between calls', [respond('old', 'tool_use')], 'p1'],
  ['after the answer', [respond('old', 'end_turn')], undefined],
] as const)('a move %s takes the turn along if it is open', ([, responses, run]) => {
  const { move } = read('old', [{ ...PROMPT, promptId: 'p1' }, ...responses, MOVE]);
  expect(move?.session).toBe('new');
  expect(move?.turn?.payload.prompt_id).toBe(run);
});

it.for([
  ['no', []],
  ['copied', [respond('old', 'tool_use')]],
] as const)(
  'a moved turn with %s responses keeps its prompt, in a step of its own',
  ([, copies]) => {
    const { steps } = read('new', [PROMPT, ...copies, respond('new', 'end_turn')]);
    const prompts = steps.filter(({ payload }) => payload.hook_event_name === 'UserPromptSubmit');
    expect(prompts).toMatchObject([
      { id: `prompt u${copies.length + 1}`, payload: { prompt: 'Migrate', prompt_id: 'p1' } },
    ]);
  },
);
