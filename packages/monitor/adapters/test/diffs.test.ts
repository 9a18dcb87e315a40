// The results here have the shapes that the real agents gave, for one story: in the file `a`, the
// indented line 2 becomes two lines. tools/e2e/scenarios/diffs.mjs compares sessions with Git.
import type { AepEvent, Capture, JsonObject } from '@aepkit/envelope';
import { findFileDiffs } from '@aepkit/model/activity';
import { describe, expect, it } from 'vitest';

import { adapter as claude } from '../src/claude-code/index.js';
import { adapter as codex } from '../src/codex/index.js';
import { transcript as codexFile } from '../src/codex/transcript.js';
import { adapter as copilot } from '../src/copilot-cli/index.js';
import { transcript as copilotFile } from '../src/copilot-cli/transcript.js';
import { adapter as gemini } from '../src/gemini-cli/index.js';
import { transcript as geminiFile } from '../src/gemini-cli/transcript.js';
import { adapter as kimi } from '../src/kimi-code/index.js';
import { transcript as kimiFile } from '../src/kimi-code/transcript.js';
import {
  type AdapterDefinition,
  SessionCalls,
  type TranscriptFormat,
  type TranscriptStep,
} from '../src/kit/index.js';
import { adapter as opencode } from '../src/opencode/index.js';
import { endCall } from '../src/opencode/results.js';
import { adapter as pi } from '../src/pi/index.js';
import { reportMessage } from '../src/pi/messages.js';
import { adapter as qwen } from '../src/qwen-code/index.js';
import { transcript as qwenFile } from '../src/qwen-code/transcript.js';

const BEFORE = '\tone\n\tx = two\n\tthree\n';
const AFTER = '\tone\n\tx = 2\n\tmore\n\tthree\n';
const LINES = [' \tone', '-\tx = two', '+\tx = 2', '+\tmore', ' \tthree'];
const DIFF = `@@ -1,3 +1,4 @@\n${LINES.join('\n')}\n`;
const DEDENTED = DIFF.replaceAll('\t', '');
const EXACT = { form: 'exact', hunks: [{ oldStart: 1, newStart: 1, lines: LINES }] };
const STRINGS = { oldString: 'two', newString: '2\n\tmore' };
const timestamp = '2026-10-01T10:00:00.000Z';

type Story = readonly [adapter: AdapterDefinition, steps: readonly TranscriptStep[]];

function fromFile(format: TranscriptFormat, path: string, lines: readonly object[]) {
  const reader = format.createReader(path);
  const steps = lines.flatMap((line) => reader.read(JSON.stringify({ timestamp, ...line })) ?? []);
  return [...steps, ...reader.end()];
}

function fromPlugin(name: string, input: JsonObject, end: (calls: SessionCalls) => void) {
  const steps: TranscriptStep[] = [];
  const calls = new SessionCalls('s', (step) => steps.push(step));
  calls.at(1).startCall('c', name, input);
  end(calls);
  return steps;
}

function toEvents([adapter, steps]: Story, ceiling: Capture): AepEvent[] {
  const hooks = adapter.create({ host: 'box', ceiling, namedRuns: true });
  return steps.flatMap(({ payload, events }) =>
    hooks.handle(payload, { events }).map(({ event }) => event),
  );
}

function readDiffs(story: Story, ceiling: Capture = 'redacted') {
  const events = toEvents(story, ceiling);
  const [start, end] = ['tool.requested', 'tool.completed'].map((wanted) =>
    events.find(({ type }) => type === wanted),
  );
  const input = start?.data?.args ?? start?.data?.args_redacted;
  return findFileDiffs(
    start?.subject ?? '',
    input,
    end?.data?.result ?? end?.data?.result_redacted,
  );
}

const claudeStory = (name: string, input: JsonObject, tool_response: JsonObject): Story => [
  claude,
  fromPlugin(name, input, (calls) => calls.endCall('c', 'completed', tool_response)),
];

const opencodeStory = (name: string, input: JsonObject, metadata: object): Story => [
  opencode,
  fromPlugin(name, input, (calls) => endCall(calls, 'c', { isError: false, text: '', metadata })),
];

function codexStory(changes: object, status = 'completed'): Story {
  const item = { type: 'FileChange', id: 'exec-1', changes, status };
  const lines = [
    { type: 'session_meta', payload: { id: 's', cwd: '/shop' } },
    { type: 'event_msg', payload: { type: 'task_started', turn_id: 't' } },
    { type: 'event_msg', payload: { type: 'item_completed', item } },
  ];
  return [codex, fromFile(codexFile, 'rollout.jsonl', lines)];
}

function geminiStory(path: string): Story {
  const resultDisplay = { fileDiff: DIFF, originalContent: BEFORE, newContent: AFTER };
  const args = { file_path: path, content: AFTER };
  const toolCalls = [{ id: 'c', name: 'write_file', args, status: 'success', resultDisplay }];
  const lines = [
    { sessionId: 's', projectHash: 'p', startTime: timestamp },
    { id: '1', type: 'user', content: [{ text: 'Fix it' }] },
    { id: '2', type: 'gemini', content: '', toolCalls },
  ];
  return [gemini, fromFile(geminiFile, 'shop/chats/session-1.jsonl', lines)];
}

function qwenStory(path: string, more = {}): Story {
  const line = (type: string, part: object) => ({
    sessionId: 's',
    uuid: type,
    type,
    cwd: '/shop',
    message: { parts: [part] },
  });
  const resultDisplay = { fileDiff: DIFF, ...more };
  const args = { file_path: path, content: AFTER };
  const lines = [
    line('user', { text: 'Fix it' }),
    line('assistant', { functionCall: { id: 'c', name: 'write_file', args } }),
    {
      ...line('tool_result', { functionResponse: { id: 'c' } }),
      toolCallResult: { status: 'success', resultDisplay },
    },
  ];
  return [qwen, fromFile(qwenFile, 'shop/chats/s.jsonl', lines)];
}

function copilotStory(path: string): Story {
  const result = {
    content: 'Updated',
    detailedContent: `\ndiff --git\n@@ -1,4 +1,5 @@\n${LINES.join('\n')}\n \n`,
  };
  const start = {
    toolCallId: 'c',
    toolName: 'edit',
    arguments: { path, old_str: 'two', new_str: '2' },
  };
  const lines = [
    { type: 'session.start', id: '0', data: { sessionId: 's', startTime: timestamp } },
    { type: 'user.message', id: '1', data: { content: 'Fix it' } },
    { type: 'tool.execution_start', id: '2', data: start },
    { type: 'tool.execution_complete', id: '3', data: { toolCallId: 'c', success: true, result } },
  ];
  return [copilot, fromFile(copilotFile, 's/events.jsonl', lines)];
}

function piStory(path: string, diff: string): Story {
  const result = { role: 'toolResult', toolCallId: 'c', toolName: 'edit', details: { diff } };
  return [pi, fromPlugin('edit', { path }, (calls) => reportMessage(calls, result))];
}

const patch = (...lines: string[]) => ({ patchText: ['*** Begin Patch', ...lines].join('\n') });

describe.each<[string, (path: string) => Story]>([
  [
    'Claude Code',
    (path) => {
      const lines = LINES.map((line) => line.replace('\t', '  '));
      const structuredPatch = [{ oldStart: 1, newStart: 1, lines }];
      return claudeStory(
        'Edit',
        { file_path: path },
        { ...STRINGS, originalFile: BEFORE, structuredPatch },
      );
    },
  ],
  ['Codex', (path) => codexStory({ [path]: { type: 'update', unified_diff: DIFF } })],
  ['Gemini CLI', geminiStory],
  ['Qwen Code', qwenStory],
  ['Copilot CLI', copilotStory],
  ['pi', (path) => piStory(path, ' 1 \tone\n-2 \tx = two\n+2 \tx = 2\n+3 \tmore\n 3 \tthree')],
  [
    'OpenCode 1',
    (filePath) =>
      opencodeStory(
        'edit',
        { filePath, ...STRINGS },
        { diff: DEDENTED, filediff: { patch: DEDENTED } },
      ),
  ],
  [
    'Kilo',
    (filePath) =>
      opencodeStory(
        'write',
        { filePath, content: AFTER },
        { diff: DEDENTED, filediff: { patch: DIFF } },
      ),
  ],
  [
    'OpenCode 2',
    (path) => opencodeStory('edit', { path, ...STRINGS }, { files: [{ file: 'x', patch: DIFF }] }),
  ],
  [
    "OpenCode's patch",
    (path) =>
      opencodeStory('patch', patch(`*** Update File: ${path}`, ...LINES), {
        files: [{ patch: DEDENTED }],
      }),
  ],
])('%s', (_name, story) => {
  it.each(['redacted', 'full'] as const)('an edit has the diff of its result at %s', (ceiling) => {
    expect(readDiffs(story('a'), ceiling)).toMatchObject([
      { path: 'a', change: 'modified', ...EXACT },
    ]);
  });

  it('no Event has a line of .env at redacted, or of any file at metadata', () => {
    expect(readDiffs(story('.env'))).toMatchObject([{ form: 'secret', linesAdded: 2 }]);
    const events = [...toEvents(story('.env'), 'redacted'), ...toEvents(story('a'), 'metadata')];
    expect(JSON.stringify(events)).not.toMatch(/three|more/);
  });
});

it("OpenCode's diff says so if nothing reveals its indentation", () => {
  const input = { filePath: 'a', oldString: 'two', newString: '2' };
  expect(readDiffs(opencodeStory('edit', input, { diff: DEDENTED }))).toMatchObject([
    { form: 'dedented' },
  ]);
});

it('a write of OpenCode is a new file only if its result says so', () => {
  const write = (exists: boolean) =>
    readDiffs(opencodeStory('write', { filePath: 'a', content: AFTER }, { exists }));
  expect(write(false)).toMatchObject([{ change: 'added', form: 'exact' }]);
  expect(write(true)).toMatchObject([{ change: 'modified', form: 'write' }]);
});

it("pi's numbers stay right after a gap", () => {
  const [diff] = readDiffs(piStory('a', '+ 1 a\n  1 b\n    ...\n 20 c\n-21 d'));
  expect(diff?.hunks).toMatchObject([
    { oldStart: 1, newStart: 1 },
    { oldStart: 20, newStart: 21 },
  ]);
});

it("a diff that Qwen Code has shortened isn't used", () => {
  expect(readDiffs(qwenStory('a', { truncatedForSession: true }))).toMatchObject([
    { form: 'write' },
  ]);
});

it('Codex reports a move and the lines of a deleted file, also for calls that hooks have', () => {
  const changes = {
    a: { type: 'update', unified_diff: DIFF, move_path: 'b' },
    c: { type: 'delete', content: BEFORE },
  };
  expect(readDiffs(codexStory(changes))).toMatchObject([
    { path: 'a', change: 'deleted' },
    { path: 'b', change: 'added', from: 'a', ...EXACT },
    { path: 'c', change: 'deleted', linesRemoved: 3 },
  ]);
  const late = (story: Story, ceiling: Capture) =>
    toEvents(story, ceiling).filter(({ type }) => type === 'x.codex.tool.diffs');
  expect(late(codexStory(changes), 'redacted')).toMatchObject([
    { data: { tool: { call_id: 'exec-1' }, diffs: { length: 3 } } },
  ]);
  expect(late(codexStory(changes), 'metadata')).toEqual([]);
  expect(late(codexStory(changes, 'failed'), 'redacted')).toEqual([]);
});

it('a write of Kimi Code is a new file if there was nothing to back up', () => {
  const write = (key: string | null) => {
    const args = { path: '/shop/a', content: AFTER };
    const loop = (event: object) => ({ type: 'context.append_loop_event', event, time: 1 });
    const lines = [
      { type: 'metadata', protocol_version: '1.4', created_at: 1 },
      { type: 'turn.prompt', input: [{ type: 'text', text: 'Fix it' }], time: 1 },
      loop({ type: 'tool.call', toolCallId: 'c', name: 'Write', args }),
      { type: 'file_history.tracked', path: 'a', entry: { key }, time: 1 },
      loop({ type: 'tool.result', toolCallId: 'c', result: { output: 'Wrote 9 bytes' } }),
    ];
    return readDiffs([kimi, fromFile(kimiFile, 'shop/session_s/agents/main/wire.jsonl', lines)]);
  };
  expect(write(null)).toMatchObject([{ change: 'added', form: 'exact' }]);
  expect(write('backup')).toMatchObject([{ change: 'modified', form: 'write' }]);
});

it("a file that Claude Code's shell moves is one rename, and a last empty line counts", () => {
  const file = (filePath: string, sign: string) => ({
    filePath,
    hunks: [{ oldStart: 1, lines: [`${sign}a`, sign] }],
  });
  const gone = { filePath: 'c', deleted: true, hunks: [{ lines: ['-c', '-'] }] };
  const files = [{ ...file('b', '+'), created: true }, { ...file('a', '-'), deleted: true }, gone];
  expect(
    readDiffs(claudeStory('Bash', { command: 'mv' }, { bashEditDiff: { files } })),
  ).toMatchObject([
    { path: 'a', change: 'deleted', linesRemoved: null },
    { path: 'b', from: 'a', linesAdded: 0 },
    { path: 'c', linesRemoved: 2 },
  ]);
});

it('a diff that the size limit has cut says so, and keeps its counts', () => {
  const content = 'a line of a long file\n'.repeat(20_000);
  const story = claudeStory('Write', { file_path: 'a', content }, { type: 'create' });
  expect(readDiffs(story)).toMatchObject([{ form: 'cut', linesAdded: 20_000 }]);
});
