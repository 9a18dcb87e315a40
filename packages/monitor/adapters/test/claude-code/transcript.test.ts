import { readdirSync, readFileSync } from 'node:fs';

import type { AepEvent, Capture } from '@aepkit/envelope';
import { findInput } from '@aepkit/model/activity';
import { expect, it } from 'vitest';

import { adapter } from '../../src/claude-code/index.js';
import { transcript } from '../../src/claude-code/transcript.js';
import { deriveIdempotencyKey, ownString } from '../../src/kit/index.js';

const root = new URL('../../recordings/claude-code/transcripts/', import.meta.url);
const files = readdirSync(root, { recursive: true, encoding: 'utf8' })
  .map((file) => file.replaceAll('\\', '/'))
  .filter((file) => file.endsWith('.jsonl'))
  .sort();

/** Returns the Events of a transcript, and how many of its lines were not understood. */
function read(
  file: string,
  ceiling: Capture,
): { readonly events: readonly AepEvent[]; readonly unknown: number } {
  const hooks = adapter.create({ host: 'laptop', ceiling, namedRuns: true });
  const reader = transcript.createReader();
  const steps = readFileSync(new URL(file, root), 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => reader.read(line));
  const events = [...steps.flatMap((found) => found ?? []), ...reader.end()].flatMap(
    ({ id, time, payload, events }) =>
      hooks.handle(payload, { idempotencyKey: deriveIdempotencyKey(id), time, events }),
  );
  return {
    events: events.map(({ event }) => event),
    unknown: steps.filter((found) => found === undefined).length,
  };
}

it('transcripts give turns, calls and tokens, and leave out what resuming and forking copied', async () => {
  const lines = files.flatMap((file) => {
    const { events, unknown } = read(file, 'redacted');
    return [
      `# ${file}: ${unknown} unknown lines`,
      ...events.map(
        ({ time, type, run = '-', data }) =>
          `${time.slice(11, 19)} ${type} ${run} ${JSON.stringify(data)}`,
      ),
      '',
    ];
  });
  // After an intended change, run this file with `-u` and review the diff.
  await expect(lines.join('\n')).toMatchFileSnapshot('transcripts.txt');
});

it('transcripts show no text below the level redacted', () => {
  for (const level of ['none', 'metadata'] as const) {
    const text = JSON.stringify(files.map((file) => read(file, level).events));
    expect(text).not.toMatch(/shoes|prices|npm test|€|shop/);
    expect(text.includes('"data"')).toBe(level === 'metadata');
  }
});

it('the format finds sessions and subagents, and no other files', () => {
  const found = [
    '-home-dev/s1.jsonl',
    '-home-dev/s1/subagents/agent-1.jsonl',
    '-home-dev/s1/subagents/agent-1.meta.json',
    '-home-dev/s1/tool-results/1.jsonl',
    'notes.jsonl',
  ].filter((path) => transcript.files.test(path));
  expect(found).toEqual(['-home-dev/s1.jsonl', '-home-dev/s1/subagents/agent-1.jsonl']);
});

it('the reader survives lines of any form', () => {
  const reader = transcript.createReader();
  const head = '"sessionId":"s","timestamp":"2026-01-01T00:00:00Z","uuid":"u"';
  for (const line of [
    '',
    'null',
    '[]',
    '"x"',
    '{"type":"user"}',
    `{"type":"user",${head}}`,
    `{"type":"user",${head},"message":null}`,
    `{"type":"tale",${head},"message":{}}`,
  ]) {
    expect(reader.read(line)).toBeUndefined();
  }
  for (const message of [
    '{}',
    '{"content":7}',
    '{"content":[null,{"type":"tool_use"},{"type":"tool_result"}]}',
  ]) {
    expect(reader.read(`{"type":"assistant",${head},"message":${message}}`)).toEqual([]);
  }
});

it.each([
  ['cli', ['run.started', 'run.finished First.', 'run.answer Last.']],
  ['sdk-cli', ['run.started', 'run.finished First.', 'session.ended', 'run.answer Last.']],
])('a turn from the entry point %s keeps the answer after a Stop hook', (entrypoint, expected) => {
  const answer = (text: string) => ({
    type: 'assistant',
    requestId: text,
    message: { content: [{ type: 'text', text }], stop_reason: 'end_turn' },
  });
  const lines = [
    { type: 'user', message: { content: 'Fix it' } },
    answer('First.'),
    { type: 'user', isMeta: true, message: { content: 'Run the tests.' } },
    answer('Last.'),
    { type: 'system', subtype: 'turn_duration' },
  ].map((line, at) => ({ ...line, entrypoint, uuid: `u${at}`, timestamp: new Date(at * 1000) }));

  const hooks = adapter.create({ host: 'laptop', ceiling: 'full', namedRuns: true });
  const reader = transcript.createReader();
  const said = lines
    .flatMap((line) => reader.read(JSON.stringify({ ...line, sessionId: 's' })) ?? [])
    .flatMap(({ time, payload }) => hooks.handle(payload, { time }))
    .map(({ event: { type, data } }) =>
      `${type.replace('x.claude-code.', '')} ${ownString(data, 'summary') ?? ''}`.trim(),
    );
  expect(said).toEqual(['session.started', ...expected]);
});

const user = (content: string, more: object = {}) => ({
  type: 'user',
  message: { content },
  ...more,
});
const queued = (content: string) => user(content, { promptSource: 'queued' });
const ANSWER = {
  type: 'assistant',
  requestId: 'r',
  message: { content: [{ type: 'text', text: 'Done.' }], stop_reason: 'end_turn' },
};
const SHELL = user('<bash-input>ls</bash-input>');

function readLines(lines: readonly object[]) {
  const reader = transcript.createReader();
  const steps = lines
    .map((line, at) => ({ ...line, sessionId: 's', uuid: `u${at}`, timestamp: new Date(at) }))
    .flatMap((line) => reader.read(JSON.stringify(line)) ?? []);
  return { reader, steps };
}

it.each([
  [
    'a shell command is a turn, whether or not the model answers it',
    [SHELL, user('<bash-stdout>'), SHELL, user('<bash-stdout>', { turnOrigin: 'human' }), ANSWER],
    ['! ls', 'run.finished', '! ls', 'run.finished'],
  ],
  [
    'prompts from the queue share a turn',
    [user('A'), ANSWER, queued('B'), queued('C'), ANSWER],
    ['A', 'run.finished', 'B\nC', 'run.finished'],
  ],
  [
    'Esc cancels the turn before a prompt from the queue',
    [user('A'), queued('B'), user('[Request interrupted by user]'), ANSWER],
    ['A', 'run.cancelled', 'B', 'run.finished'],
  ],
  [
    'a notice is known by its origin',
    [user('It ended.', { origin: { kind: 'task-notification' } }), ANSWER],
    ['Notice from a background task: It ended.', 'run.finished'],
  ],
  [
    'a person can write the same words',
    [user('It ended.', { origin: { kind: 'human' } }), ANSWER],
    ['It ended.', 'run.finished'],
  ],
])('the reader sees that %s', (_name, lines, expected) => {
  const hooks = adapter.create({ host: 'laptop', ceiling: 'full', namedRuns: true });
  const runs = readLines(lines)
    .steps.flatMap(({ time, payload, events }) => hooks.handle(payload, { time, events }))
    .filter(({ event }) => event.type.startsWith('run.'))
    .map(({ event }) => ownString(event.data, 'prompt') ?? event.type);
  expect(runs).toEqual(expected);
});

it('a call with an invalid input fails, in a step that stands for a missed hook call', () => {
  const content = '<tool_use_error>String not found.</tool_use_error>';
  const result = { type: 'tool_result', tool_use_id: 'c', is_error: true, content };
  const { steps } = readLines([
    user('A'),
    { ...ANSWER, message: { content: [{ type: 'tool_use', id: 'c', name: 'Edit' }] } },
    { type: 'user', message: { content: [result] } },
  ]);
  expect(transcript.missedHooks).toContain(steps.at(-1)?.payload.hook_event_name);
  expect(steps.at(-1)?.events).toMatchObject([
    { type: 'tool.failed', data: { error: { message: 'String not found.' } } },
  ]);
});

it.each([
  ['live', 'c'],
  ['imported', 'c'],
  ['imported', 'call_0'],
])('an invalid edit names its file once, and keeps its turn finished: %s, id %s', (how, id) => {
  const content = '<tool_use_error>String not found.</tool_use_error>';
  const input = { file_path: '/srv/cart.ts', old_string: 'a' };
  const result = { type: 'tool_result', tool_use_id: id, is_error: true, content };
  const { steps } = readLines([
    user('A', { promptId: 'p' }),
    { ...ANSWER, message: { content: [{ type: 'tool_use', id, name: 'Edit', input }] } },
    { type: 'user', message: { content: [result] } },
  ]);
  const hooks = adapter.create({ host: 'laptop', ceiling: 'redacted' });
  const isLive = how === 'live';
  if (isLive) {
    for (const hook_event_name of ['UserPromptSubmit', 'Stop']) {
      const record = hooks.read({ session_id: 's', prompt_id: 'p', hook_event_name });
      hooks.place(record, { isObserved: true });
    }
  }
  const events = steps
    .filter(({ payload }) => !isLive || payload.hook_event_name === 'InvalidCall')
    .flatMap(({ time, payload, events }) => hooks.handle(payload, { time, events }))
    .map(({ event }) => event)
    .filter(({ type }) => /^tool|run\.answer/.test(type));
  expect(events.map(({ type }) => type)).toEqual(['tool.requested', 'tool.failed']);
  expect(findInput(events[0]?.data)).toMatchObject({ file_path: '/srv/cart.ts' });
});

const PASTED = '<pasted_content id="c8e2">\n$1\n</pasted_content id="c8e2">';

it.each([
  ['B', [user('A'), ANSWER, user('B'), user('[Request interrupted by user]')]],
  [undefined, [user('A'), ANSWER]],
  [
    'Fix [Pasted text #1 +2 lines] and [Pasted text #1]',
    [user('Fix <a\nb\nc> and <d>'.replace(/<([^>]*)>/g, PASTED))],
  ],
])('the prompt without a response is %j', (prompt, lines) => {
  expect(readLines(lines).reader.unansweredPrompt).toBe(prompt);
});

it.each(['api-request-route', 'call-started'])(
  'a line of type %s is known, and adds nothing',
  (type) => {
    expect(transcript.createReader().read(JSON.stringify({ type, sessionId: 's' }))).toEqual([]);
  },
);
