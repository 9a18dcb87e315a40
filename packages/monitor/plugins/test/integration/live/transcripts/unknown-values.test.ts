// A value that an adapter doesn't know is never taken for success, zero or a person's words.
import { lstatSync, readFileSync } from 'node:fs';

import { transcript } from '@aepkit/adapters/gemini-cli/transcript';
import { expect, it } from 'vitest';

import { Cursor } from '../../../../src/live/session/cursor.js';
import { recordingsOf } from '../../../live/support.js';
import {
  importAndShow,
  readItems,
  runImport,
  show,
  useImports,
  write,
  writeDatabase,
  writeText,
} from '../../../live/transcripts/imported-home.js';
import {
  claude,
  copilot,
  gemini,
  type Lines,
  opencode,
  pi,
  qwen,
} from '../../../live/transcripts/transcript-lines.js';

useImports();

interface Session {
  readonly id: string;
  readonly file: string;
  readonly lines: Lines;
}

/** Sessions with one call, which ends with this status. */
const CALLS: Record<string, (status: string) => Session> = {
  'gemini-cli'(status) {
    const s = gemini();
    const toolCalls = [{ id: `c${s.id}x`, name: 'run_shell_command', args: {}, status }];
    return {
      ...s,
      lines: [s.header, s.line(1, 'user', 'Go'), s.line(2, 'gemini', '', { toolCalls })],
    };
  },
  'qwen-code'(status) {
    const s = qwen();
    const result = {
      message: { parts: [{ functionResponse: { id: 'c', response: { output: 'ok' } } }] },
      toolCallResult: { status },
    };
    const call = s.answer(2, { functionCall: { id: 'c', name: 'run_shell_command', args: {} } });
    return { ...s, lines: [s.user(1, 'Go'), call, s.line(3, 'tool_result', result)] };
  },
  'copilot-cli'(status) {
    const s = copilot();
    const end = status === 'success' ? { success: true } : { status };
    const lines = [
      s.header,
      s.line(1, 'user.message', { content: 'Go' }),
      s.line(2, 'tool.execution_start', { toolCallId: 'c', toolName: 'bash', arguments: {} }),
      s.line(3, 'tool.execution_complete', { toolCallId: 'c', ...end }),
    ];
    return { ...s, lines };
  },
};

it.for(Object.entries(CALLS))(
  'a call of %s with an unknown status has no result, and the import says so',
  async ([, create]) => {
    const [known, unknown] = [create('success'), create('postponed')];
    for (const { file, lines } of [known, unknown]) write(file, lines);
    expect(await runImport()).toMatchObject({ unknownLines: 1 });
    expect((await show(known)).calls).toMatchObject([{ outcome: 'completed' }]);
    expect((await show(unknown)).calls).toMatchObject([{ outcome: 'unfinished' }]);
  },
);

it.for([
  [['end_turn'], 'finished', 0],
  [['deferred'], 'unfinished', 1],
  [['deferred', 'end_turn'], 'finished', 1],
] as const)(
  'a turn of Claude Code with the stop reasons %j is %s',
  async ([reasons, outcome, unknownLines]) => {
    const s = claude();
    const answers = reasons.map((stop, index) => s.answer(2 + index, { stop }));
    write(s.file, s.user(1, 'Go'), answers, s.user(10, 'Again'), s.answer(11));
    expect(await runImport()).toMatchObject({ unknownLines });
    const turns = (await show(s)).turns.toSorted((a, b) => a.number - b.number);
    expect(turns).toMatchObject([{ outcome }, { outcome: 'finished' }]);
  },
);

it.for([
  ['stop', 'finished'],
  ['deferred', 'unfinished'],
])('a turn of pi that ends with the reason %s is %s', async ([stopReason, outcome]) => {
  const s = pi();
  const answer = s.message(2, { role: 'assistant', content: 'Half', stopReason });
  write(s.file, s.header, s.message(1, { role: 'user', content: 'Go' }), answer);
  expect((await importAndShow(s)).turns).toMatchObject([{ outcome }]);
});

it.for([
  ['stop', 'finished'],
  ['content-filter', 'unfinished'],
])('a turn of OpenCode that ends with the reason %s is %s', async ([finish, outcome]) => {
  const s = opencode(
    [{ role: 'user' }, { type: 'text', text: 'Go' }],
    [
      { role: 'assistant', finish },
      { type: 'text', text: 'Half' },
    ],
  );
  writeDatabase(s.file, s.sql);
  expect((await importAndShow(s)).turns).toMatchObject([{ outcome }]);
});

it.for([
  ['success', true],
  ['postponed', false],
] as const)(
  'for the doctor, a live transcript with the status %s works: %s',
  async ([status, works]) => {
    const { file, lines } = CALLS['gemini-cli']!(status);
    const path = write(file, lines);
    const cursor = new Cursor(transcript, path);
    await Array.fromAsync(cursor.readSteps(lstatSync(path)));
    expect(cursor.isRecognized).toBe(works);
  },
);

it("pi's cache warming and summaries count", async () => {
  const s = pi();
  const entries = ['usage', 'compaction'].map((type) => ({
    ...s.message(10, {}),
    type,
    id: type,
    usage: { input: 1000 },
  }));
  write(s.file, s.header, s.turn(1), entries);
  expect(await importAndShow(s)).toMatchObject({ inputTokens: 2100 });
});

it("Gemini CLI's own bookkeeping is neither a prompt, an answer nor a rewind", async () => {
  const text = readFileSync(
    new URL('compressed-and-halted.jsonl', recordingsOf('gemini-cli')),
    'utf8',
  );
  const s = { id: (JSON.parse(text.split('\n')[0]!) as { sessionId: string }).sessionId };
  writeText(gemini().file, text);
  expect(await runImport()).toMatchObject({ unknownLines: 0 });
  const { turns, calls } = await show(s);
  expect(turns.toSorted((a, b) => a.number - b.number).map(({ prompt }) => prompt)).toEqual([
    'Run the tests',
    'Say two',
    'Say three',
    'Fail now',
    'Loop now',
  ]);
  const firstCalls = calls.filter(({ turn }) => turn === 1).toSorted((a, b) => a.number - b.number);
  expect(firstCalls.map(({ outcome }) => outcome)).toEqual(['failed', 'completed']);
  expect((await readItems(s)).join('\n')).not.toMatch(/Got it|was interrupted|System:|taken back/);
});

it('a prompt that quotes a summary of Gemini CLI is still a prompt', async () => {
  const s = gemini();
  write(s.file, s.header, s.line(1, 'user', 'Explain <state_snapshot>x</state_snapshot>'));
  expect((await importAndShow(s)).turns).toHaveLength(1);
});

it("Qwen Code's log of requests gives tokens and failed turns, but a retry fails nothing", async () => {
  const s = qwen();
  const request = (seconds: number, turn: number, name: string, members: object = {}) => {
    const uiEvent = {
      'event.name': `qwen-code.${name}`,
      prompt_id: `${s.id}########${turn}`,
      ...members,
    };
    return s.line(seconds, 'system', { systemPayload: { uiEvent } });
  };
  write(s.file, s.user(1, 'One'), s.answer(5, { text: 'Done.' }), s.user(10, 'Two'));
  write(
    s.file.replace('.jsonl', '.telemetry.json'),
    request(2, 0, 'api_error', { error_message: 'Overloaded' }),
    request(3, 0, 'api_response', { input_token_count: 20, subagent_name: 'helper' }),
    request(4, 0, 'api_response', { input_token_count: 100 }),
    request(11, 1, 'api_error', { error_message: 'Bad request' }),
  );
  const { turns } = await importAndShow(s);
  expect(turns.toSorted((a, b) => a.number - b.number)).toMatchObject([
    { outcome: 'finished', inputTokens: 120 },
    { outcome: 'failed', error: 'Bad request' },
  ]);
});
