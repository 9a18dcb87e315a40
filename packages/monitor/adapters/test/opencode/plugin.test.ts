import type { JsonObject } from '@aepkit/envelope';
import { readRecording, type RecordedLine, testHost } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { type Decision, SessionCalls } from '../../src/kit/index.js';
import { adapter } from '../../src/opencode/index.js';
import { createPlugin } from '../../src/opencode/plugin.js';
import { transcript } from '../../src/opencode/transcript.js';

const recorded = readRecording(new URL('../../recordings/opencode/plugin.jsonl', import.meta.url));

async function play(lines: readonly RecordedLine[]) {
  const host = testHost(SessionCalls);
  const posts: unknown[] = [];
  const start = () =>
    createPlugin(host).server({
      directory: '/home/dev/project',
      client: { _client: { post: (request) => posts.push(request) } },
    });
  let hooks = await start();
  const text = await host.play(lines, async ({ hook, payload }) => {
    await hooks[hook]?.(hook === 'event' ? { event: payload } : payload.input, payload.output);
    if (hook === 'dispose') hooks = await start();
  });
  return { host, posts, text, names: host.sent.map(({ hook }) => hook) };
}

const until = (type: string): RecordedLine[] =>
  recorded.slice(0, recorded.findIndex(({ payload }) => payload.type === type) + 1);
const event = (type: string, properties: JsonObject = {}): RecordedLine => ({
  hook: 'event',
  payload: { type, properties: { sessionID: 's', ...properties } },
});
const prompt = (id: string): RecordedLine => ({
  hook: 'chat.message',
  payload: { output: { message: { id, sessionID: 's' }, parts: [] } },
});

it('the plugin turns what OpenCode gave it into the recorded hook calls', async () => {
  await expect((await play(recorded)).text).toMatchFileSnapshot(
    '../../recordings/opencode/sessions.jsonl',
  );
});

it.each<[string, Decision, object]>([
  ['permission', { behavior: 'allow' }, { reply: 'once' }],
  ['permission', { behavior: 'allow', keepsRule: true }, { reply: 'always' }],
  ['permission', { behavior: 'deny', message: 'not now' }, { reply: 'reject', message: 'not now' }],
  ['question', { behavior: 'allow', values: { 1: '2' } }, { answers: [['Blue']] }],
  ['question', { behavior: 'allow', values: { 1: '2.0' } }, { answers: [['2.0']] }],
  [
    'question',
    { behavior: 'allow', values: { 1: ['1', 'Green'] } },
    { answers: [['Red', 'Green']] },
  ],
])('the plugin answers a %s of OpenCode with %j', async (kind, decision, body) => {
  const { host, posts } = await play(until(`${kind}.asked`));
  const asked = host.sent.at(-1)?.payload;
  host.output(JSON.parse(adapter.output(asked, decision)) as JsonObject);
  expect(posts).toEqual([{ url: `/${kind}/${asked?.request_id as string}/reply`, body }]);
});

it('a prompt from aepkit keeps the mode and the model of its session', async () => {
  const choices = { agent: 'plan', model: { providerID: 'p', modelID: 'm' } };
  const message = { id: 'm1', sessionID: 's', ...choices };
  const { host, posts } = await play([{ hook: 'chat.message', payload: { output: { message } } }]);
  await host.message({ type: 'prompt', session: 'other', text: 'Not this' });
  await host.message({ type: 'prompt', session: 's', text: 'Go on' });
  const body = { ...choices, parts: [{ type: 'text', text: 'Go on' }] };
  expect(posts).toEqual([{ url: '/session/s/prompt_async', body }]);
});

it('the plugin drops an answer if the terminal was first', async () => {
  const { host, posts } = await play(until('permission.replied'));
  host.output(
    JSON.parse(adapter.output(host.sent.at(-2)?.payload, { behavior: 'allow' })) as JsonObject,
  );
  expect(posts).toEqual([]);
});

it('a prompt that is typed during a turn starts the next one when the model reads it', async () => {
  const typed = [prompt('a'), prompt('b')];
  expect((await play(typed)).names).toEqual(['SessionStart', 'UserPromptSubmit']);
  const { names } = await play([
    ...typed,
    event('message.updated', { info: { role: 'assistant', parentID: 'b' } }),
  ]);
  expect(names.slice(2)).toEqual(['Stop', 'UserPromptSubmit']);
});

const answerTo = (parentID: string): RecordedLine =>
  event('message.updated', { info: { role: 'assistant', parentID } });

it.each([
  ['typed during one turn', [prompt('c'), answerTo('c')]],
  ['left in the queue by Esc', [event('session.idle'), prompt('c')]],
])('prompts that were %s all become turns, in their order', async (_, rest) => {
  const { host } = await play([prompt('a'), prompt('b'), ...rest]);
  const starts = host.sent.filter(({ hook }) => hook === 'UserPromptSubmit');
  expect(starts.map(({ payload }) => payload.turn_id)).toEqual(['a', 'b', 'c']);
});

it('a turn that is interrupted while it waits for a retry is cancelled', async () => {
  const info = { id: 'r', role: 'assistant', parentID: 'a', time: { completed: 1 } };
  const ended = [event('message.updated', { info }), event('session.idle')];
  expect((await play([prompt('a'), ...ended])).names.at(-1)).toBe('Interrupt');
});

const NOTICE = {
  type: 'text',
  text: 'The following tool was executed by the user',
  synthetic: true,
};
const shellPart = (status: string, output = ''): JsonObject => ({
  type: 'tool',
  tool: 'bash',
  callID: 'c',
  state: { status, input: { command: 'make' }, output },
});
const part = (members: JsonObject): RecordedLine =>
  event('message.part.updated', { part: { sessionID: 's', messageID: 'm', ...members } });

it.each([
  ['done', 'Stop'],
  ['<metadata>\nUser aborted the command\n</metadata>', 'Interrupt'],
])('a command after ! with the output %j is a turn that ends with %s', async (output, end) => {
  const ended = shellPart('completed', output);
  const turn = [
    { hook_event_name: 'SessionStart' },
    { hook_event_name: 'UserPromptSubmit', turn_id: 'm', prompt: '! make' },
    { hook_event_name: 'PreToolUse', tool_input: { command: 'make' } },
    { hook_event_name: 'PostToolUse', tool_response: output, is_unknown: true },
    { hook_event_name: end },
  ];
  const parts = [NOTICE, shellPart('running'), ended].map(part);
  const { host } = await play([...parts, event('session.idle')]);
  expect(host.sent.map(({ payload }) => payload)).toMatchObject(turn);

  const reader = transcript.createReader();
  const steps = [
    { info: { id: 'm', role: 'user' }, parts: [NOTICE] },
    { info: { id: 'r', role: 'assistant', parentID: 'm' }, parts: [ended] },
  ].flatMap((line) => reader.read(JSON.stringify({ session: 's', time: 1, ...line }))!);
  expect([...steps, ...reader.end()].map(({ payload }) => payload)).toMatchObject(turn);
});

it('the copy of a command after ! in a fork starts nothing', async () => {
  const { names } = await play([NOTICE, shellPart('completed'), shellPart('running')].map(part));
  expect(names).toEqual([]);
});

it('the plugin reports each title of a session once, and no placeholder', async () => {
  const titles = ['New session - 2026-12-25T00:48:59.182Z', 'Billing', 'Billing', 'billing-fix'];
  const updates = titles.map((title) => event('session.updated', { info: { title } }));
  const { host } = await play([prompt('a'), ...updates]);
  expect(host.sent.slice(2).map(({ payload }) => payload.name)).toEqual(['Billing', 'billing-fix']);
});

it.each([
  [false, ['UserPromptSubmit', 'PostCompact', 'Stop']],
  [true, ['PostCompact']],
])('a compaction with auto: %s is reported as %j', async (auto, expected) => {
  const summary = {
    id: 'm',
    role: 'assistant',
    parentID: 'c',
    summary: true,
    time: { completed: 1 },
  };
  const { names } = await play([
    prompt('a'),
    event('session.idle'),
    event('message.part.updated', { part: { type: 'compaction', messageID: 'c', auto } }),
    event('message.updated', { info: summary }),
    event('session.compacted'),
    event('session.idle'),
  ]);
  expect(names.slice(3)).toEqual(expected);
});

it('the plugin reports an unknown event once, without its content', async () => {
  const unknown = event('session.dreamed', { apiKey: 'secret' });
  const { names, text } = await play([prompt('a'), unknown, unknown, event('message.part.delta')]);
  expect(names.slice(2)).toEqual(['session.dreamed']);
  expect(text).not.toContain('secret');
});

it('a session of an older version ends with its instance, once', async () => {
  const { names } = await play([
    prompt('a'),
    event('server.instance.disposed'),
    event('server.instance.disposed'),
  ]);
  expect(names.slice(2)).toEqual(['Interrupt', 'SessionEnd']);
});

/** Returns the Events that follow the start of a turn. */
async function eventsAfter(...lines: readonly RecordedLine[]) {
  const { host } = await play([prompt('a'), ...lines]);
  const hooks = adapter.create({ host: 'laptop', ceiling: 'redacted' });
  const events = host.sent.flatMap(({ payload }) => hooks.handle(payload));
  return events.slice(2).map(({ event }) => event);
}

it('each step of a to-do list is planned once and completed once, wherever it moves [T-248]', async () => {
  const list = (...steps: readonly (readonly [string, string])[]) =>
    event('todo.updated', { todos: steps.map(([content, status]) => ({ content, status })) });
  const events = await eventsAfter(
    list(['Build', 'in_progress'], ['Test', 'pending']),
    list(['Plan', 'cancelled'], ['Build', 'completed'], ['Test', 'in_progress']),
    list(['Build', 'completed']),
  );
  expect(events).toMatchObject([
    { type: 'progress.task.planned', data: { task: { title: 'Build' } } },
    { type: 'progress.task.planned', data: { task: { title: 'Test' } } },
    { type: 'progress.task.planned', data: { task: { title: 'Plan' } } },
    { type: 'progress.task.completed', subject: events[0]?.subject, run: 'a' },
  ]);
  expect(new Set(events.map(({ subject }) => subject)).size).toBe(3);
});

it('a retry is a status of the turn, and does not end it [T-249]', async () => {
  const retry = { type: 'retry', attempt: 2, message: 'Overloaded', next: 1 };
  expect(
    await eventsAfter(
      event('session.status', { status: { type: 'busy' } }),
      event('session.status', { status: retry }),
    ),
  ).toMatchObject([
    { type: 'progress.status', data: { phase: 'retry', attempt: 2, message: 'Overloaded' } },
  ]);
});

it.each<JsonObject>([{ finish: 'length' }, { error: { name: 'MessageOutputLengthError' } }])(
  'a turn that ends at the limit of tokens has finished: %j [T-241]',
  async (end) => {
    const info = { id: 'm', role: 'assistant', time: { completed: 1 }, ...end };
    expect(
      await eventsAfter(event('message.updated', { info }), event('session.idle')),
    ).toMatchObject([{ type: 'run.finished', data: { reason: 'length' } }]);
  },
);

it('a prompt for another model reports that model', async () => {
  const promptFor = (modelID: string, id: string): RecordedLine => ({
    hook: 'chat.message',
    payload: { output: { message: { id, sessionID: 's', model: { modelID } }, parts: [] } },
  });
  const { host } = await play([
    promptFor('old', 'a'),
    promptFor('old', 'b'),
    promptFor('new', 'c'),
  ]);
  const reports = host.sent.filter(({ hook }) => hook === 'Model');
  expect(reports).toMatchObject([{ payload: { model: 'new' } }]);
});
