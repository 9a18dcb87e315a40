// Some models number their calls, and start again at 0.
import type { AepEvent } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import { toLocalKey, toStepIdempotencyKey } from '../../../../src/live/ingest/step-ids.js';
import { StoredSession } from '../../../../src/live/transcripts/stored-session.js';
import {
  hook,
  runImport,
  show,
  useImports,
  write,
  writeDatabase,
} from '../../../live/transcripts/imported-home.js';
import {
  at,
  claude,
  codex,
  copilot,
  gemini,
  type Lines,
  newId,
  opencode,
  pi,
  qwen,
} from '../../../live/transcripts/transcript-lines.js';

useImports();

const ID = 'functions.bash:0';
const RANDOM_ID = 'toolu_01AbCdEfGhJkLmNpQrStUvWx';

interface Agent {
  readonly id: string;
  readonly file: string;
  readonly header?: Lines;
  readonly prompt: (seconds: number) => Lines;
  /** A call, and its result a second later. */
  readonly run: (seconds: number, command: string, id?: string) => readonly [Lines, Lines];
}

const AGENTS = {
  'claude-code'(s = claude()): Agent {
    return {
      ...s,
      prompt: (seconds) => s.user(seconds, 'Go'),
      run: (seconds, command, id = ID) => [
        s.answer(seconds, {
          content: [{ type: 'tool_use', id, name: 'Bash', input: { command } }],
          stop: 'tool_use',
        }),
        s.user(seconds + 1, [{ type: 'tool_result', tool_use_id: id, content: 'ok' }], {
          promptId: undefined,
        }),
      ],
    };
  },
  codex(): Agent {
    const s = codex();
    return {
      ...s,
      header: s.meta(),
      prompt: (seconds) => s.turn(seconds, 'Go').slice(0, 3),
      run: (seconds, cmd, id = ID) => [
        s.line(seconds, 'response_item', {
          type: 'function_call',
          name: 'exec_command',
          call_id: id,
          arguments: JSON.stringify({ cmd }),
        }),
        s.line(seconds + 1, 'response_item', {
          type: 'function_call_output',
          call_id: id,
          output: 'Process exited with code 0\nOutput:\nok',
        }),
      ],
    };
  },
  'copilot-cli'(): Agent {
    const s = copilot();
    return {
      ...s,
      prompt: (seconds) => s.line(seconds, 'user.message', { content: 'Go' }),
      run: (seconds, command, toolCallId = ID) => [
        s.line(seconds, 'tool.execution_start', {
          toolCallId,
          toolName: 'bash',
          arguments: { command },
        }),
        s.line(seconds + 1, 'tool.execution_complete', {
          toolCallId,
          success: true,
          result: { content: 'ok' },
        }),
      ],
    };
  },
  'kimi-code'(): Agent {
    const session = `session_${newId()}`;
    const line = (seconds: number, type: string, members: object) => ({
      type,
      time: Date.parse(at(seconds)),
      ...members,
    });
    return {
      id: session,
      file: `.kimi-code/sessions/shop/${session}/agents/main/wire.jsonl`,
      prompt: (seconds) =>
        line(seconds, 'turn.prompt', {
          promptId: newId(),
          origin: { kind: 'user' },
          input: [{ type: 'text', text: 'Go' }],
        }),
      run: (seconds, command, toolCallId = ID) => [
        line(seconds, 'tool.call', { toolCallId, name: 'Bash', args: { command } }),
        line(seconds + 1, 'tool.result', { toolCallId, result: { output: 'ok' } }),
      ],
    };
  },
  pi(): Agent {
    const s = pi();
    return {
      ...s,
      prompt: (seconds) => s.message(seconds, { role: 'user', content: 'Go' }),
      run: (seconds, command, id = ID) => [
        s.message(seconds, {
          role: 'assistant',
          content: [{ type: 'toolCall', id, name: 'bash', arguments: { command } }],
        }),
        s.message(seconds + 1, { role: 'toolResult', toolCallId: id, content: 'ok' }),
      ],
    };
  },
  'qwen-code'(): Agent {
    const s = qwen();
    return {
      ...s,
      prompt: (seconds) => s.user(seconds, 'Go'),
      run: (seconds, command, id = ID) => [
        s.answer(seconds, { functionCall: { id, name: 'run_shell_command', args: { command } } }),
        s.line(seconds + 1, 'tool_result', {
          message: { parts: [{ functionResponse: { id, response: { output: 'ok' } } }] },
        }),
      ],
    };
  },
};

/** Returns a session's calls in order, each with its outcome unless it completed. */
async function readCalls(session: { readonly id: string }): Promise<string> {
  const { calls } = await show(session);
  return calls
    .toSorted((a, b) => a.startedAt - b.startedAt)
    .map(({ text, outcome }) => (outcome === 'completed' ? text : `${text} (${outcome})`))
    .join(', ');
}

async function importCalls(s: Agent, ...lines: Lines[]): Promise<string> {
  write(s.file, s.header ?? [], ...lines);
  await runImport();
  return await readCalls(s);
}

it.each(Object.entries(AGENTS))(
  'a growing transcript of %s keeps each call with a repeated id, and each copy once',
  async (_name, create) => {
    const s = create();
    const first = s.run(2, 'make');
    const lines = [s.prompt(1), first, s.run(4, 'rm x'), first, s.run(6, 'make')];
    expect(await importCalls(s, lines)).toBe('make, rm x, make');

    const later = [s.prompt(10), s.run(11, 'sleep 9')[0], s.prompt(20), s.run(21, 'ls')];
    expect(await importCalls(s, lines, later)).toBe('make, rm x, make, sleep 9 (unfinished), ls');
  },
);

it('an import adds only the repeats that hooks missed', async () => {
  const s = claude();
  const { run } = AGENTS['claude-code'](s);
  const promptId = newId();
  const send = (name: string, members: object = {}) =>
    hook('claude-code', {
      session_id: s.id,
      prompt_id: promptId,
      hook_event_name: name,
      ...members,
    });
  await send('SessionStart');
  await send('UserPromptSubmit', { prompt: 'Go' });
  for (const command of ['make', 'rm x']) {
    const call = { tool_use_id: ID, tool_name: 'Bash', tool_input: { command } };
    await send('PreToolUse', call);
    await send('PostToolUse', { ...call, tool_response: 'ok' });
  }
  await send('SessionEnd');

  write(
    s.file,
    s.user(201, 'Go', { promptId }),
    run(202, 'make'),
    run(204, 'rm x'),
    run(206, 'ls'),
  );
  await runImport();
  const { calls } = await show(s);
  expect(calls.map(({ text }) => text).sort()).toEqual(['ls', 'make', 'rm x']);
});

it.each(['an earlier turn', 'an earlier call'])(
  'an import neither doubles nor misses a call if hooks missed %s',
  async (missed) => {
    const s = claude();
    const { run } = AGENTS['claude-code'](s);
    const promptId = newId();
    const call = { tool_use_id: ID, tool_name: 'Bash', tool_input: { command: 'rm x' } };
    const members = { session_id: s.id, prompt_id: promptId, prompt: 'Go', tool_response: 'ok' };
    for (const name of ['UserPromptSubmit', 'PreToolUse', 'PostToolUse', 'SessionEnd']) {
      await hook('claude-code', { ...members, ...call, hook_event_name: name });
    }

    const time = missed === 'an earlier turn' ? 300 : 400;
    const prompt = s.user(time + 5, 'Go', { promptId });
    const first = run(time + (time === 300 ? 1 : 6), 'make');
    const start = time === 300 ? [s.user(time, 'Build'), first, prompt] : [prompt, first];
    write(s.file, start, run(time + 8, 'rm x'));
    await runImport();
    expect(await readCalls(s)).toBe('make, rm x');
    expect(new Set((await show(s)).calls.map(({ callId }) => callId)).size).toBe(2);
  },
);

it('a random id is a new call with another input, but not with just a new time', async () => {
  const s = AGENTS['claude-code']();
  const calls = ['make', 'make', 'ls'].map((command, i) => s.run(2 + 2 * i, command, RANDOM_ID));
  expect(await importCalls(s, s.prompt(1), calls)).toBe('make, ls');
});

it("another session of Claude Code can use a numbered id, while a fork's copy counts once", async () => {
  const [one, other, fork] = [0, 1, 2].map(() => AGENTS['claude-code']()) as [Agent, Agent, Agent];
  expect(await importCalls(one, one.prompt(100), one.run(101, 'make'))).toBe('make');
  expect(await importCalls(other, other.prompt(110), other.run(111, 'ls'))).toBe('ls');
  const lines = [fork.prompt(100), fork.run(101, 'make'), fork.run(121, 'pwd')];
  expect(await importCalls(fork, lines)).toBe('pwd');
});

it('an import of OpenCode keeps the calls of each response', async () => {
  const respond = (command: string, i: number) => {
    const time = { start: Date.parse(at(10 + 10 * i)), end: Date.parse(at(11 + 10 * i)) };
    const state = { status: 'completed', input: { command }, output: 'ok', time };
    return [
      { role: 'assistant', finish: 'tool-calls' },
      { type: 'tool', tool: 'bash', callID: ID, state },
    ] as const;
  };
  const s = opencode(
    [{ role: 'user' }, { type: 'text', text: 'Go' }],
    ...['make', 'rm x', 'make'].map(respond),
  );
  writeDatabase(s.file, s.sql);
  await runImport();
  expect(await readCalls(s)).toBe('make, rm x, make');
});

it('every session of Gemini CLI keeps each call named call_0, however often it is written', async () => {
  for (const s of [gemini(), gemini()]) {
    const calls = ['make', 'ls'].map((command, i) => {
      const call = {
        id: 'call_0',
        name: 'run_shell_command',
        args: { command },
        status: 'success',
      };
      return s.line(2 + i, 'gemini', '', { toolCalls: [call] });
    });
    write(s.file, s.header, s.line(1, 'user', 'Go'), calls, { $set: { messages: calls } });
    await runImport();
    expect(await readCalls(s)).toBe('make, ls');
  }
});

it("a call that's stored under its step's plain key isn't imported again", async () => {
  const [first, second] = ['call call_0', 'call call_1'].map((id) => toStepIdempotencyKey('a', id));
  const toEvent = (id = '') =>
    ({ id, agent: 'a', type: 'tool.requested', time: at(1) }) as AepEvent;
  const history = {
    events: () => [{ event: toEvent(first), offset: 1 }],
    storedIds: () => [],
    deletedPosition: () => undefined,
  };
  const stored = new StoredSession(history as never, 'a', 's');
  await stored.refresh();
  const events = [first, second].map((key) => toEvent(toLocalKey(key!, 's')));
  expect(await stored.findNew(events, { adopt: false })).toEqual([events[1]]);
});
