import { readFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';

import type { JsonObject } from '@aepkit/envelope';
import { readRecording, type RecordedLine, testHost } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { SessionCalls } from '../../src/kit/index.js';
import { adapter } from '../../src/opencode/index.js';
import { createPlugin } from '../../src/opencode/plugin.js';
import { endCall } from '../../src/opencode/results.js';
import { transcript } from '../../src/opencode/transcript.js';

const FOLDER = '/home/dev/project';
const recorded = readRecording(
  new URL('../../recordings/opencode/plugin-v2.jsonl', import.meta.url),
);

/** Passes events to the plugin as OpenCode 2 does, and waits until it has read them all. */
async function play(lines: readonly RecordedLine[], directory = FOLDER) {
  const host = testHost(SessionCalls);
  const replies: unknown[] = [];
  const read = Promise.withResolvers<undefined>();
  async function* subscribe() {
    for (const line of lines) {
      // This sets the clock of the host.
      await host.play([line], () => undefined);
      yield line.payload;
    }
    read.resolve(undefined);
  }
  const stop = createPlugin(host).setup({
    app: { version: '2.2.5' },
    location: { directory },
    event: { subscribe },
    session: { prompt: () => undefined, interrupt: () => replies.push('interrupt') },
    tool: { hook: () => undefined },
    permission: { reply: (input) => replies.push(input) },
  });
  await read.promise;
  return { host, replies, stop, names: () => host.sent.map(({ hook }) => hook) };
}

/** Returns the hook calls that an import makes of the recorded database. */
function importedCalls(messages: readonly JsonObject[] = []): JsonObject[] {
  using database = new DatabaseSync(':memory:');
  database.exec(
    readFileSync(new URL('../../recordings/opencode/database-v2.sql', import.meta.url), 'utf8'),
  );
  const insert = database.prepare(`INSERT INTO session_message
    SELECT ?1 ->> 'type', id, ?1 ->> 'type', 0, ?1 ->> '$.time.created', 0, ?1
    FROM session_v2 WHERE parent_id IS NULL`);
  for (const message of messages) insert.run(JSON.stringify(message));
  const { sessions, lines } = transcript.database![1]!;
  const [session, ...others] = database.prepare(sessions).all();
  expect(others).toEqual([]);
  const reader = transcript.createReader();
  const rows = database.prepare(lines).all(session!.id!);
  const steps = [...rows.flatMap(({ line }) => reader.read(String(line))!), ...reader.end()];
  return steps.map(({ payload }) => payload);
}

const TOLD = ['prompt', 'name', 'tool_name', 'what', 'allowed', 'last_assistant_message', 'error'];

function tell(call: JsonObject): string {
  const details = TOLD.flatMap((name) => (JSON.stringify(call[name]) as string | undefined) ?? []);
  const who = call.agent_id === undefined ? [] : ['  subagent:'];
  return [...who, call.hook_event_name as string, ...details].join(' ');
}

const until = (type: string): RecordedLine[] =>
  recorded.slice(0, recorded.findIndex(({ payload }) => payload.type === type) + 1);
const event = (type: string, data: JsonObject = {}): RecordedLine => ({
  hook: 'event',
  payload: { type, location: { directory: FOLDER }, data: { sessionID: 's', ...data } },
});
/** A turn in which the agent has started a subagent in the background, and then answered. */
const WAITS_FOR_SUBAGENT = [
  event('session.inbox.enqueued', {
    inboxID: 'a',
    item: { type: 'user', payload: { text: 'Go' } },
  }),
  event('session.inbox.delivered', { inboxID: 'a' }),
  event('session.created', { sessionID: 'child', parentID: 's' }),
  event('session.tool.success', { id: 'c', metadata: { sessionID: 'child', status: 'running' } }),
  event('session.step.ended', { finish: 'stop' }),
  event('session.execution.succeeded'),
];

it('the plugin tells what happened in the recorded session of OpenCode 2', async () => {
  const calls = (await play(recorded)).host.sent.map(({ payload }) => payload);
  const story = calls.filter((call) => call.hook_event_name !== 'Usage').map(tell);
  await expect(`${story.join('\n')}\n`).toMatchFileSnapshot('story-v2.txt');
});

it('an import of OpenCode 2 finds the same turns, calls and tokens as the plugin', async () => {
  // The database has neither prompts nor the start and end of subagents.
  const comparable = (calls: readonly JsonObject[]) =>
    calls
      .filter(
        (call) =>
          !/^(Permission|Question|Subagent|SessionName)/.test(call.hook_event_name as string),
      )
      .map((call) => JSON.stringify({ ...call, time: undefined }))
      .sort();
  const live = (await play(recorded)).host.sent.map(({ payload }) => payload);
  expect(comparable(importedCalls())).toEqual(comparable(live));
});

it('the plugin of another folder reports nothing', async () => {
  expect((await play(recorded, '/home/dev/other')).names()).toEqual([]);
});

it('the plugin passes a decision on to OpenCode 2, unless the terminal was first', async () => {
  const replies = [];
  for (const type of ['permission.asked', 'permission.replied']) {
    const played = await play(until(type));
    const asked = played.host.sent.find(({ hook }) => hook === 'PermissionRequest')?.payload;
    played.host.output(JSON.parse(adapter.output(asked, { behavior: 'deny', message: 'not now' })));
    replies.push(...played.replies);
  }
  const { id, sessionID } = until('permission.asked').at(-1)?.payload.data as JsonObject;
  expect(replies).toEqual([{ sessionID, requestID: id, decision: 'reject', message: 'not now' }]);
});

it.each([
  ['permission.asked', [{ decision: 'reject' }, 'interrupt']],
  ['permission.replied', ['interrupt']],
])('a stop after %s leaves no dialog open in OpenCode 2', async (type, expected) => {
  const { host, replies } = await play(until(type));
  const session = until(type).at(-1)?.payload.data as { sessionID: string };
  await host.message({ type: 'stop', session: session.sessionID });
  expect(replies).toMatchObject(expected);
});

it('a question of OpenCode 2 is not offered for an answer', async () => {
  const asked = (await play(until('form.created'))).host.sent.at(-1);
  expect(asked?.hook).toBe('Question');
  expect(adapter.terminalPrompt(asked?.payload)).toBeUndefined();
});

it('a turn that waits for a subagent ends when that subagent is interrupted', async () => {
  expect((await play(WAITS_FOR_SUBAGENT)).names()).not.toContain('Stop');
  const interrupted = event('session.execution.interrupted', { sessionID: 'child' });
  const { names } = await play([...WAITS_FOR_SUBAGENT, interrupted]);
  expect(names().slice(-2)).toEqual(['SubagentStop', 'Stop']);
});

it('a notice between turns starts a turn that is not a prompt of the person', async () => {
  const item = { type: 'synthetic', payload: { text: '<shell>', description: 'npm test' } };
  const { host } = await play([
    event('session.inbox.enqueued', { inboxID: 'n', item }),
    event('session.inbox.delivered', { inboxID: 'n' }),
    event('session.step.started', { assistantMessageID: 'm' }),
  ]);
  const hooks = adapter.create({ host: 'laptop', ceiling: 'redacted' });
  expect(hooks.handle(host.sent.at(-1)?.payload).at(-1)?.event).toMatchObject({
    type: 'run.started',
    data: { trigger: 'agent', prompt: 'Notice from a background task: npm test' },
  });
});

/** Later than the recording. */
const LATER = 1_900_000_000_000;
const SHELL = { command: 'sh test.sh', status: 'exited', exit: 1 };
const SHELL_OUTPUT = { output: '1 failed' };
const SHELL_ENDED = event('session.shell.ended', {
  shell: { ...SHELL, id: 'sh_1', time: { started: LATER, completed: LATER + 900 } },
  output: SHELL_OUTPUT,
});
const SHELL_MESSAGE = {
  ...SHELL,
  type: 'shell',
  shellID: 'sh_1',
  time: { created: LATER, completed: LATER + 900 },
  output: SHELL_OUTPUT,
};
const ofShell = (calls: readonly JsonObject[]) =>
  calls.filter((call) => call.turn_id === 'sh_1').map((call) => [tell(call), call.time]);

it('a command after ! becomes a turn when it has ended, in the plugin and in an import', async () => {
  const started = event('session.shell.started');
  expect((await play([started])).names()).toEqual(['SessionStart']);
  const turn = [
    ['UserPromptSubmit "! sh test.sh"', LATER],
    ['PreToolUse "shell"', LATER],
    ['PostToolUseFailure "shell" "Exit code 1\\n1 failed"', LATER + 900],
    ['Stop', LATER + 900],
  ];
  const { host } = await play([started, SHELL_ENDED]);
  expect(ofShell(host.sent.map(({ payload }) => payload))).toEqual(turn);
  expect(ofShell(importedCalls([SHELL_MESSAGE]))).toEqual(turn);
});

it('a command after ! neither ends a turn nor follows one that has started later', async () => {
  const step = (started: number) => event('session.step.started', { started });
  const during = await play([step(LATER - 1), SHELL_ENDED]);
  expect(during.names().at(-1)).toBe('BackgroundNotice');
  const after = await play([step(LATER + 1), event('session.execution.succeeded'), SHELL_ENDED]);
  expect(after.names()).not.toContain('UserPromptSubmit');
  const answer = { type: 'assistant', time: { created: LATER + 1 } };
  expect(ofShell(importedCalls([SHELL_MESSAGE, answer]))).toEqual([]);
});

it('a change of the model is reported once, and the model of a subagent is not', async () => {
  const step = (id: string, sessionID = 's') =>
    event('session.step.started', { sessionID, model: { id } });
  const { host } = await play([
    event('session.created', { model: { id: 'old' } }),
    step('old'),
    event('session.created', { sessionID: 'child', parentID: 's' }),
    step('small', 'child'),
    step('new'),
    step('new'),
  ]);
  const hooks = adapter.create({ host: 'laptop', ceiling: 'metadata' });
  const events = host.sent.flatMap(({ payload }) => hooks.handle(payload));
  expect(events.filter(({ event }) => event.type === 'x.opencode.session.model')).toMatchObject([
    { event: { data: { model: 'new' } } },
  ]);
});

it.each([
  ['Tool execution interrupted (sessionID: child)', 'PreToolUse'],
  ['Tool execution interrupted: shell', 'PreToolUse'],
  ['Tool execution failed', 'PostToolUseFailure'],
])('a call that ends with "%s" has %s as its last hook', async (message, hook) => {
  const { names } = await play([
    event('session.step.started'),
    event('session.tool.input.started', { id: 'c', name: 'subagent' }),
    event('session.tool.called', { id: 'c' }),
    event('session.tool.failed', { id: 'c', error: { message } }),
  ]);
  expect(names().at(-1)).toBe(hook);
});

it.each([
  [{ error: true }, 'Access denied', 'PostToolUseFailure'],
  [{ error: true }, 'Permission.DeclinedError', 'PermissionReply'],
  [{}, 'Error: a line of a log', 'PostToolUse'],
])('an MCP call with %j and "%s" ends in %s, live and imported', async (metadata, text, hook) => {
  const result = { content: [{ type: 'text', text }], metadata };
  const { host } = await play([
    event('session.step.started'),
    event('session.tool.input.started', { id: 'c', name: 'execute' }),
    event('session.tool.called', { id: 'c' }),
    event('session.tool.success', { id: 'c', ...result }),
  ]);
  const tool = {
    type: 'tool',
    id: 'c',
    name: 'execute',
    state: { status: 'completed', ...result },
  };
  const message = {
    type: 'assistant',
    time: { created: LATER, completed: LATER },
    content: [tool],
  };
  const findEnd = (calls: readonly JsonObject[]) =>
    calls.findLast((call) => call.tool_name === 'execute')?.hook_event_name;
  expect({
    live: findEnd(host.sent.map(({ payload }) => payload)),
    imported: findEnd(importedCalls([message])),
  }).toEqual({ live: hook, imported: hook });
});

it('the sessions of OpenCode 2 end with the plugin', async () => {
  const { names, stop } = await play(until('session.tool.called'));
  await stop?.();
  expect(names().slice(-2)).toEqual(['Interrupt', 'SessionEnd']);
});

it('the entry for version 2 does nothing in OpenCode 1, which calls it too', () => {
  const { setup } = createPlugin(testHost(SessionCalls));
  expect(setup({} as never)).toBeUndefined();
  expect(setup({ app: { version: '1.19.5' } } as never)).toBeUndefined();
});

it.each([
  [{ timeout: true }, 'PostToolUseFailure'],
  [{ signal: 'SIGKILL' }, 'PostToolUseFailure'],
  [{ exit: 0 }, 'PostToolUse'],
])('a command that OpenCode completes with %j ends in %s', (metadata, hook) => {
  const hooks: unknown[] = [];
  const calls = new SessionCalls('s', ({ payload }) => void hooks.push(payload.hook_event_name));
  calls.startTurn('t', 'Test it');
  calls.startCall('c', 'shell', { command: 'npm test' });
  endCall(calls, 'c', { isError: false, text: '3 passed', metadata });
  expect(hooks.at(-1)).toBe(hook);
});

it.each([
  ['succeeded', { hook_event_name: 'Stop' }],
  ['postponed', { hook_event_name: 'Interrupt', is_unknown: true }],
])('an imported turn of OpenCode 2 with the outcome %s ends with %j', (outcome, end) => {
  const calls = importedCalls([
    { type: 'user', text: 'Go', time: { created: LATER } },
    {
      type: 'assistant',
      content: [{ type: 'text', text: 'Half' }],
      finish: 'stop',
      time: { created: LATER + 1, completed: LATER + 2 },
    },
    { type: 'idle', outcome, time: { created: LATER + 3 } },
  ]);
  expect(calls.at(-1)).toMatchObject(end);
});
