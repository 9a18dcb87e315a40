// What transcripts say after the fact: a turn was taken back, or a command has ended.
import type { Capture } from '@aepkit/envelope';
import { buildActivity, findTitle, isRewound } from '@aepkit/model/activity';
import { expect, it } from 'vitest';

import { TRANSCRIPT_FORMATS } from '../src/transcripts.js';
import { agents, readSteps, toEvents } from './recorded.js';

const SESSION = '35ddef75-b0f4-45a5-8000-000000000000';

/** Reads lines that are a second apart. Each gets an id and its time in the forms of all agents. */
async function importLines(name: string, values: readonly object[], ceiling?: Capture) {
  const agent = agents.find((each) => each.name === name)!;
  const lines = values.map((value, index) => {
    const time = Date.UTC(2026, 8, 1, 10, 0, index);
    const id = `line-${index}`;
    return JSON.stringify({ id, uuid: id, time, timestamp: new Date(time), ...value });
  });
  const file = { path: `/shop/session_${SESSION}/agents/main/wire.jsonl`, lines };
  const { steps } = readSteps(agent, await TRANSCRIPT_FORMATS.get(name)!(), file);
  const events = toEvents(agent, steps, ceiling);
  return { events, activity: buildActivity(events[0]!.source, events[0]!.session!, events) };
}

const claude = (content: string, parentUuid: string | null) => ({
  type: 'user',
  sessionId: SESSION,
  promptId: content.replace(/\W/g, '').slice(0, 20),
  parentUuid,
  message: { content },
});
const qwen = (text: string, parentUuid: string | null) => ({
  type: 'user',
  sessionId: SESSION,
  parentUuid,
  message: { parts: [{ text }] },
});
const codex = (type: string, members: object) => ({
  type: 'event_msg',
  payload: { type, ...members },
});
const CODEX_HEADER = { type: 'session_meta', payload: { id: SESSION } };

interface Writer {
  readonly header?: object;
  readonly prompt: (text: string, parent: string | null) => object;
  /** Takes back the prompts `Delete` and `Empty`, unless the next prompt's parent does. */
  readonly rewind?: object;
}

const WRITERS: Readonly<Record<string, Writer>> = {
  'claude-code': { prompt: claude },
  codex: {
    header: CODEX_HEADER,
    prompt: (message) => codex('user_message', { message }),
    rewind: codex('thread_rolled_back', { num_turns: 2 }),
  },
  'gemini-cli': {
    header: { sessionId: SESSION },
    prompt: (content) => ({ type: 'user', id: content, content }),
    rewind: { $rewindTo: 'Delete' },
  },
  'kimi-code': {
    prompt: (text) => ({
      type: 'turn.prompt',
      turnId: text,
      origin: { kind: 'user' },
      input: [{ type: 'text', text }],
    }),
    rewind: { type: 'context.undone', fromTurnId: 'Delete' },
  },
  pi: {
    header: { type: 'session', id: SESSION },
    prompt: (content, parentId) => ({
      type: 'message',
      parentId,
      message: { role: 'user', content, timestamp: content.length },
    }),
  },
  'qwen-code': {
    prompt: qwen,
    rewind: { type: 'system', subtype: 'rewind', sessionId: SESSION, parentUuid: 'a' },
  },
};

it.for(Object.entries(WRITERS))(
  'turns that were taken back in %s are marked, and give no title',
  async ([name, { header, prompt, rewind }]) => {
    const turns = [prompt('Hi', null), prompt('Delete', 'a'), prompt('Empty', 'b')];
    const lines = [header, ...turns, rewind, prompt('Document', rewind ? 'c' : 'a')];
    const { activity } = await importLines(
      name,
      lines.filter((line) => line !== undefined),
    );
    expect(activity.recentTurns.map(({ startedAt }) => isRewound(activity, startedAt))).toEqual([
      false,
      true,
      true,
      false,
    ]);
    expect(findTitle(activity, 1)).toBe('Document');
  },
);

const notice = (body: string) =>
  `<task-notification>\n<task-id>b1</task-id>\n${body}\n</task-notification>`;
const OUTPUT = 'DB_PASSWORD=hunter2hunter2 is wrong';
const EXITS: Readonly<Record<string, readonly object[]>> = {
  'claude-code': [
    claude('Test', null),
    claude(
      notice('<summary>Background command "exit code 0" failed with exit code 2</summary>'),
      'a',
    ),
  ],
  'copilot-cli': [
    { type: 'session.start', data: { sessionId: SESSION, startTime: '2026-09-01T10:00:00Z' } },
    {
      type: 'system.notification',
      data: { kind: { type: 'shell_completed', shellId: 'b1', exitCode: 2 } },
    },
  ],
  'kimi-code': [
    { type: 'turn.prompt' },
    { type: 'task.terminated', info: { taskId: 'b1', exitCode: 2 }, outputTail: OUTPUT },
  ],
  'qwen-code': [
    {
      ...qwen(
        notice(`<exit-code>2</exit-code><output-tail truncated="false">${OUTPUT}</output-tail>`),
        null,
      ),
      subtype: 'notification',
    },
  ],
};

it.for(Object.entries(EXITS))(
  'the end of a background command in %s obeys the capture level',
  async ([name, lines]) => {
    const readExits = async (ceiling: Capture) => {
      const { events } = await importLines(name, lines, ceiling);
      return events.filter(({ type }) => type.endsWith('.tool.exited')).map(({ data }) => data);
    };
    expect(await readExits('none')).toEqual([]);
    expect(await readExits('metadata')).toEqual([{ task: 'b1', exit_code: 2 }]);
    const redacted = JSON.stringify(await readExits('redacted'));
    expect(redacted).not.toContain('hunter2');
    expect(redacted.includes('is wrong')).toBe(JSON.stringify(lines).includes(OUTPUT));
  },
);

it('a command that an older Codex has polled to its end has that result', async () => {
  const use = (name: string, input: object, state: string, text: string) =>
    [
      { type: 'function_call', name, call_id: name, arguments: JSON.stringify(input) },
      {
        type: 'function_call_output',
        call_id: name,
        output: `Wall time: 1.0 seconds\nProcess ${state}\nOutput:\n${text}`,
      },
    ].map((payload) => ({ type: 'response_item', payload }));
  const { activity } = await importLines('codex', [
    CODEX_HEADER,
    ...use(
      'exec_command',
      { cmd: 'go test ./...' },
      'running with session ID 7',
      'ok  \ttax\t0.01s\n',
    ),
    ...use(
      'write_stdin',
      { session_id: 7, chars: '' },
      'exited with code 1',
      'FAIL\tcart\t12.0s\n',
    ),
  ]);
  expect(activity).toMatchObject({ tests: 'failed', calls: 1, failedCalls: 1 });
});
