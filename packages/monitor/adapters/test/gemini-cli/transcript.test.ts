import { readdirSync, readFileSync } from 'node:fs';

import type { AepEvent, Capture } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import { adapter } from '../../src/gemini-cli/index.js';
import { transcript } from '../../src/gemini-cli/transcript.js';
import { deriveIdempotencyKey, type TranscriptStep } from '../../src/kit/index.js';

const root = new URL('../../recordings/gemini-cli/transcripts/', import.meta.url);
const files = readdirSync(root, { recursive: true, encoding: 'utf8' })
  .map((file) => file.replaceAll('\\', '/'))
  .filter((file) => transcript.files.test(file))
  .sort();

function stepsOf(file: string): readonly TranscriptStep[] {
  const reader = transcript.createReader(file);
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

it('transcripts give turns, calls and tokens, each answer once, and leave out what resuming writes again', async () => {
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

it('transcripts show no text below the level redacted', () => {
  for (const level of ['none', 'metadata'] as const) {
    const text = JSON.stringify(files.map((file) => read(file, level)));
    expect(text).not.toMatch(/shoes|prices|npm test|€|hats|\/shop/);
    expect(text.includes('"data"')).toBe(level === 'metadata');
  }
});

it('the format finds sessions and subagents, and no other files', () => {
  const found = [
    'shop/chats/session-1.jsonl',
    'shop/chats/s1/h1.jsonl',
    'shop/logs.json',
    'shop/chats/session-1.json',
    'shop/checkpoints/1.jsonl',
  ].filter((path) => transcript.files.test(path));
  expect(found).toEqual([
    'shop/chats/session-1.jsonl',
    'shop/chats/s1/h1.jsonl',
    'shop/chats/session-1.json',
  ]);
});

it('the reader survives lines of any form', () => {
  const reader = transcript.createReader();
  const head = '"id":"i","timestamp":"2026-01-01T00:00:00Z"';
  for (const line of ['', 'null', '[]', `{${head},"type":"user","content":"x"}`]) {
    expect(reader.read(line)).toBeUndefined();
  }
  expect(reader.read('{"sessionId":"s"}')).toEqual([]);
  for (const line of ['7', '{}', '{"type":"user"}', `{${head},"type":"tale"}`]) {
    expect(reader.read(line)).toBeUndefined();
  }
  for (const line of [
    '{"$set":null}',
    '{"$set":{"messages":[null,7]}}',
    '{"$rewindTo":"i"}',
    `{${head},"type":"gemini","content":{},"tokens":7,"toolCalls":[null,{"id":"c"}]}`,
  ]) {
    expect(reader.read(line)).toEqual([]);
  }
});

const PROMPT = { id: 'p', timestamp: '2026-01-01T00:00:00Z', type: 'user', content: 'Test it' };
const TEXT = {
  id: 't',
  timestamp: '2026-01-01T00:00:01Z',
  type: 'gemini',
  content: 'I will run the tests.',
  tokens: { input: 7 },
};
const CALL = {
  id: 'c',
  timestamp: '2026-01-01T00:00:02Z',
  type: 'gemini',
  toolCalls: [{ id: 'c1', name: 'shell', args: {}, status: 'cancelled' }],
};

function hooksOf(path: string, lines: readonly string[]): unknown[] {
  const reader = transcript.createReader(path);
  return [...lines.flatMap((line) => reader.read(line) ?? expect.fail(line)), ...reader.end()].map(
    ({ payload }) => payload.hook_event_name,
  );
}

it('a turn that broke off after a message of the agent is not finished', () => {
  for (const last of [CALL, { ...CALL, type: 'info', content: 'Request cancelled.' }]) {
    expect(
      hooksOf(
        's.jsonl',
        [{ sessionId: 's' }, PROMPT, TEXT, last].map((line) => JSON.stringify(line)),
      ),
    ).not.toContain('AfterAgent');
  }
});

it('the recorded turn of an agent that was killed during a call has its tokens, and no end', () => {
  const lines = readFileSync(new URL('../killed-during-call.jsonl', root), 'utf8')
    .trimEnd()
    .split('\n');
  expect(hooksOf('s.jsonl', lines)).toEqual(['SessionStart', 'BeforeAgent', 'Answer', 'Message']);
});

it.each([
  ['I will run the tests to see whether the price is right now.', 40, false],
  ['Ich schreibe die Datei.', 300, false],
  ['', 20, false],
  ['I will remember that.', 5, true],
  ['The hash is 3f9a1c07e2b84d65. Let me know if you need more.', 30, true],
  ['测试都通过了。', 5, true],
])(
  'a transcript that ends with %j in %i tokens has a finished turn: %s',
  (content, output, isFinished) => {
    const lines = [{ sessionId: 's' }, PROMPT, { ...TEXT, content, tokens: { output } }].map(
      (line) => JSON.stringify(line),
    );
    expect(hooksOf('s.jsonl', lines).includes('AfterAgent')).toBe(isFinished);
  },
);

it('a session of an older version, which is one JSON document, gives turns, calls and tokens', () => {
  const document = JSON.stringify(
    { sessionId: 's', projectHash: '0', messages: [PROMPT, CALL, TEXT] },
    null,
    2,
  );
  expect(hooksOf('s.json', document.split('\n'))).toEqual([
    'SessionStart',
    'BeforeAgent',
    'BeforeTool',
    'Answer',
    'Message',
    'AfterAgent',
  ]);
});
