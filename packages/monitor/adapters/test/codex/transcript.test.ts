import { readdirSync, readFileSync } from 'node:fs';

import type { AepEvent, Capture } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import { adapter } from '../../src/codex/index.js';
import { transcript } from '../../src/codex/transcript.js';
import { parseToolUse } from '../../src/codex/transcript-line.js';
import { deriveIdempotencyKey, type TranscriptStep } from '../../src/kit/index.js';

const root = new URL('../../recordings/codex/transcripts/', import.meta.url);
const files = readdirSync(root, { recursive: true, encoding: 'utf8' })
  .map((file) => file.replaceAll('\\', '/'))
  .filter((file) => transcript.files.test(file))
  .sort();

function stepsOf(file: string): readonly TranscriptStep[] {
  const reader = transcript.createReader();
  const steps = readFileSync(new URL(file, root), 'utf8')
    .trimEnd()
    .split('\n')
    .flatMap((line) => reader.read(line) ?? expect.fail(line));
  return [...steps, ...reader.end()];
}

function read(file: string, ceiling: Capture): readonly AepEvent[] {
  const hooks = adapter.create({ host: 'laptop', ceiling, namedRuns: true });
  return stepsOf(file)
    .flatMap(({ id, time, payload, events }) =>
      hooks.handle(payload, { idempotencyKey: deriveIdempotencyKey(id), time, events }),
    )
    .map(({ event }) => event);
}

it('transcripts give turns, calls and tokens, each answer once, and leave out what forks and subagents copied', async () => {
  const lines = files.flatMap((file) => [
    `# ${file}`,
    ...read(file, 'redacted').map(
      ({ time, type, run = '-', data }) =>
        `${time.slice(11, 19)} ${type} ${run} ${JSON.stringify(data)}`,
    ),
    '',
  ]);
  // After an intended change, run this file with `-u` and review the diff.
  await expect(lines.join('\n')).toMatchFileSnapshot('transcripts.txt');
  const ids = files.flatMap((file) => stepsOf(file).map(({ id }) => id));
  expect(new Set(ids).size).toBe(ids.length);
});

it.each([
  ['0.29.0', 0],
  ['0.128.0', 2],
])(
  'a recording of version %s gives its turn, its call, and tokens of %i answers',
  (version, answers) => {
    const events = read(`../older/${version}.jsonl`, 'full');
    expect(events.filter(({ type }) => type.endsWith('.run.usage'))).toHaveLength(answers);
    expect(events.filter(({ type }) => !type.startsWith('x.')).slice(0, 5)).toMatchObject([
      { type: 'session.started', data: { cwd: '/home/dev/shop' } },
      { type: 'run.started', data: { prompt: 'Say hello using the shell.' } },
      { type: 'tool.requested', data: { args: { command: 'echo hello' } } },
      { type: 'tool.completed', data: { status: 'success' } },
      { type: 'run.finished', data: { summary: 'Done: the command printed hello.' } },
    ]);
  },
);

it('a session of an older version gives the same steps after `codex migrate-rollouts`', () => {
  const [old = ''] = files;
  const lines = readFileSync(new URL(old, root), 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as { payload: Record<string, unknown> });
  // The command rewrites messages as items, and adds begin and end of each turn.
  const migrated = lines.flatMap((line, ordinal) => {
    const { type, message: text } = line.payload;
    const event = (payload: object): object => ({ ...line, ordinal, type: 'event_msg', payload });
    const item = (name: string): object =>
      event({
        type: 'item_completed',
        item: { type: name, id: 'item-1', content: [{ type: 'Text', text }] },
      });
    if (type === 'user_message') {
      return [
        event({ type: 'task_complete', turn_id: 'rollout-1', last_agent_message: null }),
        event({ type: 'task_started', turn_id: `rollout-${ordinal}` }),
        item('UserMessage'),
      ];
    }
    return type === 'agent_message' ? [item('AgentMessage')] : [{ ...line, ordinal }];
  });
  const reader = transcript.createReader();
  const steps = migrated.flatMap((line) => reader.read(JSON.stringify(line)) ?? expect.fail());
  expect([...steps, ...reader.end()].map(({ id }) => id)).toEqual(stepsOf(old).map(({ id }) => id));
});

it('transcripts show no text below the level redacted', () => {
  for (const level of ['none', 'metadata'] as const) {
    const text = JSON.stringify(files.map((file) => read(file, level)));
    expect(text).not.toMatch(/shoes|prices|npm test|€|Patch|\/shop/);
    expect(text.includes('"data"')).toBe(level === 'metadata');
  }
});

it('the format finds sessions, archived and compressed ones as well, and no other files', () => {
  const found = [
    '2026/01/31/rollout-a.jsonl',
    'rollout-a.jsonl',
    '2026/01/31/rollout-a.jsonl.zst',
    '2026/01/31/notes.jsonl',
    'x/rollout-a.jsonl',
  ].filter((path) => transcript.files.test(path));
  expect(found).toEqual([
    '2026/01/31/rollout-a.jsonl',
    'rollout-a.jsonl',
    '2026/01/31/rollout-a.jsonl.zst',
  ]);
});

it('the reader survives lines of any form', () => {
  const reader = transcript.createReader();
  const time = '"timestamp":"2026-01-01T00:00:00Z"';
  const unknown = [
    '',
    'null',
    '[]',
    '{"type":"event_msg"}',
    `{"type":"event_msg",${time}}`,
    `{"type":"session_meta",${time}}`,
    `{"type":"session_meta",${time},"payload":[]}`,
  ];
  for (const line of unknown) expect(reader.read(line)).toBeUndefined();
  expect(reader.read(`{"type":"session_meta",${time},"payload":{"id":"s"}}`)).toEqual([]);
  expect(reader.read(`{"type":"tale",${time},"payload":{}}`)).toBeUndefined();
  for (const type of ['event_msg', 'response_item', 'turn_context']) {
    for (const payload of [
      'null',
      '7',
      '{"type":[]}',
      '{"type":"item_completed","item":{"type":"UserMessage","content":[null]}}'.replace(
        'UserMessage',
        'Other',
      ),
    ]) {
      expect(reader.read(`{"type":"${type}",${time},"payload":${payload}}`)).toEqual([]);
    }
  }
  reader.read(`{"type":"event_msg",${time},"payload":{"type":"user_message"}}`);
  for (const payload of [
    '{"type":"function_call","name":"x","call_id":"c","arguments":"{"}',
    '{"type":"function_call_output","call_id":"c","output":{"success":true}}',
  ]) {
    expect(reader.read(`{"type":"response_item",${time},"payload":${payload}}`)).toHaveLength(1);
  }
});

it('a subagent counts its own tokens only, also if nothing marks the end of the copied history', () => {
  const [parent, parentTurn, subagent, subagentTurn] = ['1', '2', '3', '4'].map(
    (time) => `0000000${time}-0000-7000-8000-000000000000`,
  );
  const total = (input_tokens: number): object => ({
    type: 'token_count',
    info: { total_token_usage: { input_tokens }, last_token_usage: { input_tokens } },
  });
  const lines = [
    ['session_meta', { id: subagent, session_id: parent }],
    ['session_meta', { id: parent }],
    ['event_msg', { type: 'task_started', turn_id: parentTurn }],
    ['event_msg', total(1000)],
    ['event_msg', { type: 'task_started', turn_id: subagentTurn, root_turn_id: parentTurn }],
    ['event_msg', total(1030)],
  ];
  const reader = transcript.createReader();
  const steps = lines.flatMap(
    ([type, payload]) =>
      reader.read(JSON.stringify({ timestamp: '2026-01-01T00:00:00Z', type, payload })) ??
      expect.fail(),
  );
  expect(steps).toMatchObject([
    {
      payload: { session_id: parent, turn_id: parentTurn },
      events: [{ data: { models: [{ input: 30 }] } }],
    },
  ]);
});

it.each([
  [['/bin/bash', '-lc', 'ls'], 'ls'],
  [['wc', '-c', 'file'], 'wc -c file'],
])('a command in a transcript loses only the shell that runs it: %j', (words, command) => {
  expect(parseToolUse({ type: 'local_shell_call', action: { command: words } })?.input).toEqual({
    command,
  });
});

it.each([
  ['cli', []],
  ['exec', ['SessionEnd']],
])('a turn from the source %s keeps its answer before an added prompt', (source, end) => {
  const events = [
    { type: 'task_started', turn_id: 't1' },
    { type: 'user_message', message: 'Count' },
    { type: 'agent_message', message: 'Twelve.' },
    { type: 'user_message', message: 'Feed the zebra' },
    // A denial's note is no prompt.
    { type: 'user_message', message: 'Denied in aepkit: Not today' },
    { type: 'task_complete', last_agent_message: 'It ate.' },
  ].map((payload) => ({ type: 'event_msg', payload }));
  const reader = transcript.createReader();
  const steps = [{ type: 'session_meta', payload: { id: 's', source } }, ...events].flatMap(
    (line, at) => reader.read(JSON.stringify({ ...line, timestamp: new Date(at) })) ?? [],
  );
  expect(
    steps.map(({ payload, events }) => events?.[0]?.data?.summary ?? payload.hook_event_name),
  ).toEqual(['SessionStart', 'UserPromptSubmit', 'Twelve.', 'AddedPrompt', 'It ate.', ...end]);
  expect(reader.turn).toMatchObject({ isOpen: false, since: 6 });
});

it('a resumed `codex exec` whose file marks no ends of turns does not exit within the next turn', () => {
  const events = [
    { type: 'user_message', message: 'Count' },
    { type: 'agent_message', message: 'Twelve.' },
    { type: 'user_message', message: 'Again' },
    { type: 'agent_message', message: 'Thirteen.' },
  ].map((payload) => ({ type: 'event_msg', payload }));
  const reader = transcript.createReader();
  const steps = [{ type: 'session_meta', payload: { id: 's', source: 'exec' } }, ...events].flatMap(
    (line, at) => reader.read(JSON.stringify({ ...line, timestamp: new Date(at * 9000) })) ?? [],
  );
  expect([...steps, ...reader.end()].map(({ payload }) => payload.hook_event_name)).toEqual([
    'SessionStart',
    ...['UserPromptSubmit', 'Stop'],
    ...['UserPromptSubmit', 'Stop'],
  ]);
});

/** Returns the steps of a session that has started its first turn, and then has these lines. */
function readAfterPrompt(...lines: readonly (readonly [string, object])[]): TranscriptStep[] {
  const reader = transcript.createReader();
  return [
    ['session_meta', { id: 's' }],
    ['event_msg', { type: 'task_started', turn_id: 't1' }],
    ['event_msg', { type: 'user_message', message: 'Deploy' }],
    ...lines,
  ]
    .flatMap(
      ([type, payload], at) =>
        reader.read(JSON.stringify({ type, payload, timestamp: new Date(at) })) ?? [],
    )
    .slice(2);
}

it('after a crash, the next prompt starts a turn, and its answer counts once', () => {
  const record = (response_id: string, input_tokens: number): object => ({
    response_id,
    usage: { input_tokens: 10 },
    thread_token_usage: { input_tokens },
  });
  const usage = { input_tokens: 10 };
  const info = { total_token_usage: usage, last_token_usage: usage };
  const steps = readAfterPrompt(
    ['token_usage_record', record('r1', 10)],
    ['event_msg', { type: 'task_started', turn_id: 't2' }],
    ['event_msg', { type: 'user_message', message: 'Go on' }],
    ['token_usage_record', record('r2', 20)],
    ['event_msg', { type: 'token_count', info }],
  );
  expect(steps.map(({ id }) => id)).toEqual(['answer r1', 'prompt t2', 'answer r2']);
});

it.each([
  ['failed', 'error'],
  ['completed', 'success'],
])('a command that has %s in the background gets the status %s', (ending, status) => {
  const steps = readAfterPrompt(
    ['response_item', { type: 'function_call', name: 'exec_command', call_id: 'c' }],
    ['response_item', { type: 'function_call_output', call_id: 'c', output: 'Process running' }],
    ['event_msg', { type: 'item_completed', item: { id: 'c', status: ending } }],
  );
  expect(steps.at(-1)?.events).toMatchObject([
    { type: 'x.codex.tool.status', data: { tool: { call_id: 'c' }, status } },
  ]);
});

it.each([
  ['starts with its objective', 1000, [{ run: 't1', data: { prompt: 'Goal: Keep it green' } }]],
  ['is left out if it is older than the live session', 3000, []],
])('a turn for a goal %s', (_, sessionAt, starts) => {
  const reader = transcript.createReader();
  const steps = [
    ['session_meta', { id: 's' }],
    ['event_msg', { type: 'thread_goal_updated', goal: { objective: 'Keep it green' } }],
    ['event_msg', { type: 'task_started', turn_id: 't1' }],
    [
      'response_item',
      { role: 'user', content: [{ text: '<codex_internal_context source="goal">' }] },
    ],
  ].flatMap(([type, payload]) =>
    reader.read(JSON.stringify({ timestamp: new Date(2000), type, payload }))!,
  );
  const live = adapter.create({ host: 'laptop', ceiling: 'redacted' });
  live.handle({ session_id: 's', hook_event_name: 'SessionStart' }, { time: sessionAt });
  const missed = steps
    .filter(({ payload }) => transcript.missedHooks?.includes(payload.hook_event_name as string))
    .flatMap(({ payload, time, events }) => live.handle(payload, { time, events }));
  expect(missed.map(({ event }) => event)).toMatchObject(starts);
});
