import type { AepEvent, JsonObject } from '@aepkit/envelope';
import { ownString } from '@aepkit/utils';
import { expect, it } from 'vitest';

import { adapter as claude } from '../../src/claude-code/index.js';
import { adapter as codex } from '../../src/codex/index.js';
import { adapter as kimi } from '../../src/kimi-code/index.js';
import { type AdapterDefinition, type PlaceOptions, SessionCalls } from '../../src/kit/index.js';
import { adapter as opencode } from '../../src/opencode/index.js';
import { adapter as qwen } from '../../src/qwen-code/index.js';

const ID = 'functions.bash:0';

function createSession(definition: AdapterDefinition) {
  const create = () => definition.create({ host: 'box', ceiling: 'full' });
  const events: AepEvent[] = [];
  let adapter = create();
  let now = 1000;
  function send(payload: object, time = (now += 10), options: PlaceOptions = {}): void {
    const made = adapter.place(adapter.read({ session_id: 's', ...payload }, { time }), options);
    events.push(...made.map(({ event }) => event));
  }
  const bash = (hook: string, command: string, time?: number): void => {
    const call = { tool_use_id: ID, tool_name: 'Bash', tool_input: { command } };
    send({ hook_event_name: hook, ...call }, time);
  };
  return {
    events,
    send,
    bash,
    /** Starts a plugin's process. */
    plugin: () => new SessionCalls('s', ({ payload }) => send(payload)),
    async restart() {
      adapter = create();
      await adapter.restore('s', events);
    },
    /** Returns each call's id suffix and command, and the types of the Events that it caused. */
    calls: () =>
      events
        .filter(({ type }) => type === 'tool.requested')
        .map(({ id, data }) => [
          ownString(data?.tool, 'call_id')?.slice(ID.length),
          ownString(data?.args, 'command'),
          ...events.filter(({ cause }) => cause === id).map(({ type }) => type),
        ]),
  };
}

const DONE = 'tool.completed';
const input = (command: string): JsonObject => ({ command });

it.each([claude, kimi, qwen])(
  'hooks of $agent keep calls whose id repeats, also after a restart',
  async (definition) => {
    const { bash, calls, restart } = createSession(definition);
    for (const command of ['make', 'make', 'ls']) {
      if (command === 'ls') await restart();
      bash('PreToolUse', command);
      bash('PostToolUse', command);
    }
    expect(calls()).toEqual([
      ['', 'make', DONE],
      ['#1', 'make', DONE],
      ['#2', 'ls', DONE],
    ]);
  },
);

it('hooks that are installed twice report each call once, even if one of them is late', () => {
  const { bash, calls } = createSession(kimi);
  for (const time of [100, 200]) {
    bash('PreToolUse', 'make', time);
    bash('PreToolUse', 'make', time + 1);
    bash('PostToolUse', 'make', time + 50);
  }
  bash('PreToolUse', 'make', 102);
  bash('PostToolUse', 'make', 151);
  expect(calls()).toEqual([
    ['', 'make', DONE],
    ['#1', 'make', DONE],
  ]);
});

it('calls in the same millisecond are told apart by their input', () => {
  const { bash, calls } = createSession(kimi);
  for (const command of ['make', 'ls', 'make']) {
    bash('PreToolUse', command, 100);
    bash('PostToolUse', command, 100);
  }
  expect(calls().map(([, command]) => command)).toEqual(['make', 'ls']);
});

it('a permission prompt and its denial belong to the latest call with their id', () => {
  const { bash, send, calls } = createSession(kimi);
  bash('PreToolUse', 'make');
  bash('PostToolUse', 'make');
  bash('PreToolUse', 'rm x');
  bash('PermissionRequest', 'rm x');
  send({ hook_event_name: 'PermissionResult', tool_call_id: ID, decision: 'cancelled' });
  bash('PreToolUse', 'ls');
  expect(calls()).toEqual([
    ['', 'make', DONE],
    ['#1', 'rm x', 'attention.requested', 'x.kimi-code.tool.unfinished'],
    ['#2', 'ls'],
  ]);
});

it('a call without an end takes neither the next call with its id nor its result', () => {
  const hooks = createSession(claude);
  hooks.bash('PreToolUse', 'rm x');
  hooks.bash('PreToolUse', 'ls');
  hooks.bash('PostToolUse', 'ls');
  expect(hooks.calls()).toEqual([
    ['', 'rm x'],
    ['#1', 'ls', DONE],
  ]);

  const { plugin, calls } = createSession(opencode);
  const session = plugin();
  session.startTurn('t1', 'Go');
  for (const command of ['rm x', 'ls']) session.startCall(ID, 'bash', input(command));
  session.endCall(ID, 'completed', 'ok');
  expect(calls()).toEqual([
    ['', 'rm x'],
    ['#t1.1', 'ls', DONE],
  ]);
});

it('a running call with a random id counts once, even if another hook rewrites its input', () => {
  const id = 'toolu_01Xq7TfLm3RwZk9BvN2cHd5s';
  const hooks = createSession(claude);
  const { plugin, calls } = createSession(opencode);
  const session = plugin();
  session.startTurn('t1', 'Go');
  for (const command of ['ls', 'ls -a']) {
    const call = { tool_use_id: id, tool_name: 'Bash', tool_input: input(command) };
    hooks.send({ hook_event_name: 'PreToolUse', ...call });
    session.startCall(id, 'bash', input(command));
  }
  expect([hooks.calls().length, calls().length]).toEqual([1, 1]);
});

it('a result goes to the open call with its input, or to the latest if it was rewritten', () => {
  const { bash, calls } = createSession(claude);
  for (const command of ['make', 'ls']) bash('PreToolUse', command);
  for (const command of ['make', 'ls -a']) bash('PostToolUse', command);
  expect(calls()).toEqual([
    ['', 'make', DONE],
    ['#1', 'ls', DONE],
  ]);
});

it('calls that Qwen Code starts without an id keep their results after a restart', async () => {
  const { send, bash, calls, restart } = createSession(qwen);
  for (const command of ['make', 'ls']) {
    send({ hook_event_name: 'PermissionRequest', tool_name: 'Bash', tool_input: { command } });
    bash('PreToolUse', command);
    bash('PostToolUse', command);
    await restart();
  }
  expect(calls().map((call) => call.at(-1))).toEqual([DONE, DONE]);
});

it.each([
  ['was running', [{ value: ID, startedAt: 2000 }], []],
  ['never started', [], [{ option: 'deny' }]],
])('an interrupt finds that a command with a repeated id %s', (_name, commands, answers) => {
  const { send, bash, events } = createSession(codex);
  send({ hook_event_name: 'UserPromptSubmit', prompt: 'Go', turn_id: 't1' });
  bash('PreToolUse', 'ls');
  bash('PostToolUse', 'ls');
  bash('PreToolUse', 'deploy');
  bash('PermissionRequest', 'deploy');
  send({ hook_event_name: 'Interrupt', turn_id: 't1' }, undefined, { commands });
  expect(events.flatMap(({ data }) => data?.answer ?? [])).toEqual(answers);
});

it("a command's digest is listed under its call's stored id", () => {
  const adapter = claude.create({ host: 'box', ceiling: 'full' });
  const digests = ['make', 'ls'].flatMap((command) => {
    const call = { tool_use_id: ID, tool_name: 'Bash', tool_input: { command, description: 'Go' } };
    adapter.handle({ session_id: 's', hook_event_name: 'PreToolUse', ...call });
    const record = adapter.read({ session_id: 's', hook_event_name: 'PostToolUse', ...call });
    adapter.place(record);
    return adapter.commandDigests(record);
  });
  expect(digests.map(([id]) => id)).toEqual([ID, `${ID}#1`]);
});

it('a plugin counts repeats within their turn, also after a resume', () => {
  const { plugin, calls } = createSession(opencode);
  for (const turn of ['t1', 't2']) {
    const session = plugin();
    session.startTurn(turn, 'Go');
    for (const command of ['make', 'ls']) {
      session.startCall(ID, 'bash', input(command));
      session.startCall(ID, 'bash', input(command));
      session.endCall(ID, 'completed', 'ok');
    }
  }
  expect(calls().map(([suffix]) => suffix)).toEqual(['', '#t1.1', '#t2.1', '#t2.2']);
});

it('parallel subagents that use the same id each get their own request and result', () => {
  const { plugin, calls } = createSession(opencode);
  const session = plugin();
  session.startTurn('t1', 'Go');
  session.at(0, 'a').startCall(ID, 'bash', input('rm x'));
  session.at(0, 'b').startCall(ID, 'bash', input('ls'));
  session.at(0, 'a').reportCall(ID, 'PermissionRequest', { request_id: 'r1' });
  session.at(0, 'a').endCall(ID, 'failed', 'no');
  session.at(0, 'b').endCall(ID, 'completed', 'ok');
  expect(calls()).toEqual([
    ['', 'rm x', 'attention.requested', 'tool.failed'],
    ['#t1.1', 'ls', DONE],
  ]);
});
