import type { AepEvent, JsonObject } from '@aepkit/envelope';
import { ownString } from '@aepkit/utils';
import { expect, it } from 'vitest';

import { adapter as claude } from '../../src/claude-code/index.js';
import { adapter as kimi } from '../../src/kimi-code/index.js';
import { type AdapterDefinition, SessionCalls } from '../../src/kit/index.js';
import { adapter as opencode } from '../../src/opencode/index.js';
import { adapter as qwen } from '../../src/qwen-code/index.js';

const ID = 'functions.bash:0';

function createSession(definition: AdapterDefinition) {
  const create = () => definition.create({ host: 'box', ceiling: 'full' });
  const events: AepEvent[] = [];
  let adapter = create();
  let now = 1000;
  function send(payload: object, time = (now += 10)): void {
    const made = adapter.handle({ session_id: 's', ...payload }, { time });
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
