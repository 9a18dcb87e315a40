// Faults that were found in the transcripts of one agent, tried on the others, too. `withRules` has
// its own tests, and `@aepkit/agents` checks the rules on every recording.
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { zstdCompressSync } from 'node:zlib';

import { describe, expect, it } from 'vitest';

import { recordingsOf } from '../../../live/support.js';
import {
  api,
  hook,
  importAndShow,
  readItems,
  runImport,
  show,
  useImports,
  write,
  writeText,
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

const text = (words: string) => ({ type: 'text', text: words });
const STOP = { hookType: 'agentStop', input: {} };
const API_ERROR = { isApiErrorMessage: true, error: 'server_error' };

function writeDatabase(session: ReturnType<typeof opencode>) {
  const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
  using database = new DatabaseSync(write(session.file));
  database.exec(session.sql);
  return session;
}

/** Returns the lines of a recording from the real agent. */
function readCase(agent: string, name: string): object[] {
  const lines = readFileSync(new URL(`cases/${name}.jsonl`, recordingsOf(agent)), 'utf8');
  return lines
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as object);
}

/** By agent: a file up to an error of the model, and the answer of a retry. */
const RETRIES: Record<string, () => { id: string; file: string; failed: Lines; retry: Lines }> = {
  'Claude Code'() {
    const s = claude();
    const error = s.answer(2, { model: '<synthetic>', content: [text('Overloaded')] }, API_ERROR);
    return { ...s, failed: [s.user(0, 'Count.'), error], retry: s.answer(9) };
  },
  Codex() {
    const c = codex();
    const error = c.event(2, 'task_complete', { error: { message: 'Overloaded' } });
    const failed = [c.meta(), c.turn(1, 'Count.').slice(0, 3), error];
    return { ...c, failed, retry: c.turn(4, undefined) };
  },
  'Copilot CLI'() {
    const c = copilot();
    const prompt = c.line(1, 'user.message', { content: 'Count.' });
    const failed = [c.header, prompt, c.line(2, 'session.error', { message: 'Overloaded' })];
    return { ...c, failed, retry: c.line(9, 'assistant.message', { content: 'Done.' }) };
  },
  'Gemini CLI'() {
    const g = gemini();
    const error = g.line(2, 'error', '[API Error: Overloaded]');
    const failed = [g.header, g.line(1, 'user', 'Count.'), error];
    return { ...g, failed, retry: g.line(9, 'gemini', 'Done.') };
  },
  pi() {
    const p = pi();
    const error = p.message(2, { role: 'assistant', stopReason: 'error' });
    const failed = [p.header, p.message(1, { role: 'user', content: 'Count.' }), error];
    return { ...p, failed, retry: p.turn(4).slice(1) };
  },
  'Qwen Code'() {
    const q = qwen();
    const systemPayload = { uiEvent: { 'event.name': 'qwen-code.api_error' } };
    const failed = [q.user(1, 'Count.'), q.line(2, 'system', { systemPayload })];
    return { ...q, failed, retry: q.answer(9, { text: 'Done.' }) };
  },
};

describe('errors', () => {
  it.each(Object.entries(RETRIES))('a retry of %s finishes its turn', async (_, create) => {
    const [whole, paused] = [create(), create()];
    write(whole.file, whole.failed, whole.retry);
    write(paused.file, paused.failed);
    expect((await importAndShow(paused)).turns).toMatchObject([{ outcome: 'failed' }]);

    // The same holds if the retry comes after an import has stored the failure.
    write(paused.file, paused.failed, paused.retry);
    await runImport();
    for (const session of [whole, paused]) {
      expect((await show(session)).turns).toMatchObject([{ outcome: 'finished', error: null }]);
      expect(await readItems(session)).toEqual(['prompt: Count.', 'text: Done.']);
    }
  });

  it('a retry that the plugin of pi has reported as a turn is not counted again', async () => {
    const { id, file, failed, retry } = RETRIES.pi!();
    const send = (name: string, seconds: number, members = {}) => {
      const time = Date.parse(at(seconds));
      return hook('pi', {
        session_id: id,
        hook_event_name: name,
        turn_id: `${time}`,
        time,
        ...members,
      });
    };
    for (const name of ['SessionStart', 'UserPromptSubmit', 'StopFailure']) await send(name, 1);
    for (const name of ['UserPromptSubmit', 'Usage', 'Stop']) await send(name, 9, { input: 100 });
    write(file, failed, retry);
    expect(await runImport()).toMatchObject({ events: 0 });
  });

  it('a reached limit is no answer, and names no model', async () => {
    const s = claude();
    const usage = { input_tokens: 0, output_tokens: 0 };
    const limit = { model: '<synthetic>', usage, content: [text('Weekly limit reached.')] };
    write(
      s.file,
      s.user(0, 'Fix.'),
      s.call(2),
      s.answer(5, limit, { ...API_ERROR, error: 'rate_limit' }),
    );
    const { model, turns, usage: report } = await importAndShow(s);
    expect(turns).toMatchObject([{ answer: null, error: 'Weekly limit reached.' }]);
    expect([model, report.rows.length]).toEqual(['claude-sonnet-4-5', 1]);
  });
});

describe('notices', () => {
  it('the messages of Copilot CLI to its model start no turn, and no answer is lost', async () => {
    const c = copilot();
    const side = (line: object) => ({ ...line, agentId: 't1' });
    const call = { toolCallId: 't1' };
    const started = { content: 'Agent started in background with agent_id: review.' };
    write(c.file, c.header, [
      c.line(1, 'user.message', { content: 'Review.' }),
      c.line(2, 'user.message', { content: '', source: 'system' }),
      c.line(9, 'user.message', { content: 'Some tools load later.', source: 'system' }),
      c.line(10, 'tool.execution_start', { ...call, toolName: 'task' }),
      c.line(11, 'tool.execution_complete', { ...call, success: true, result: started }),
      c.line(12, 'assistant.message', { content: 'It runs.' }),
      c.line(12, 'hook.start', STOP),
      side(c.line(20, 'assistant.message', { content: 'It rounds twice.' })),
      side(c.line(20, 'subagent.completed', call)),
      c.line(21, 'system.notification', { content: 'Agent "review" has finished.' }),
      c.line(25, 'assistant.message', { content: 'One bug.' }),
    ]);
    await runImport();
    expect(await readItems(c)).toEqual([
      'prompt: Review.',
      'subagent: It rounds twice.',
      'text: It runs.',
      'notice: Notice from a background task: Agent "review" has finished.',
      'text: One bug.',
    ]);
  });

  it.each([
    ['copilot-cli', 'a2fc86fc', copilot().file],
    ['qwen-code', '23f7d1a5', qwen().file],
  ])(
    'a recorded background subagent of %s has its own words as its report',
    async (agent, id, file) => {
      write(file, readCase(agent, 'background-subagent'));
      expect(await runImport()).toMatchObject({ inputTokens: 400, unknownLines: 0 });
      expect((await readItems({ id })).filter((item) => !/^(?:notice|call)/.test(item))).toEqual([
        'prompt: Review the cart.',
        'subagent: The tax is rounded twice.',
        'text: The review is running.',
        'text: It found one bug.',
      ]);
    },
  );

  it('a background subagent of OpenCode has its own words as its report', async () => {
    const output = '<task id="ses_sub" state="running">\n</task>';
    const time = { start: Date.parse(at(10)), end: Date.parse(at(11)) };
    const task = {
      type: 'tool',
      tool: 'task',
      callID: 'c1',
      state: { status: 'completed', output, time },
    };
    const notice =
      '<task id="ses_sub" state="completed">\n<task_result>\nIt rounds twice.\n</task_result>\n</task>';
    const session = opencode(
      [{ role: 'user' }, text('Review.')],
      [{ role: 'assistant', finish: 'tool-calls' }, task],
      [{ role: 'assistant', finish: 'stop' }, text('It runs.')],
      [{ role: 'user' }, { ...text(notice), synthetic: true }],
      [{ role: 'assistant', finish: 'stop' }, text('One bug.')],
    );
    writeDatabase(session);
    await runImport();
    expect(await readItems(session)).toEqual([
      'prompt: Review.',
      'subagent: It rounds twice.',
      'text: It runs.',
      'text: One bug.',
    ]);
  });

  it('Gemini CLI and Qwen Code tell their model to go on without starting a turn', async () => {
    const [g, q] = [gemini(), qwen()];
    write(g.file, g.header, [
      g.line(1, 'user', 'Count.'),
      g.line(2, 'gemini', 'One moment.'),
      g.line(3, 'user', 'System: Please continue.'),
      g.line(4, 'gemini', 'Twelve.'),
    ]);
    write(
      q.file,
      q.user(1, 'Count.'),
      q.answer(2, { text: 'One moment.' }),
      q.answer(4, { text: 'Twelve.' }),
    );
    await runImport();
    for (const session of [g, q]) {
      expect(await readItems(session)).toEqual([
        'prompt: Count.',
        'text: One moment.',
        'text: Twelve.',
      ]);
      expect((await show(session)).turns).toMatchObject([{ answer: 'Twelve.' }]);
    }
  });

  it('a call after the end of a turn does not run forever', async () => {
    const [c, q] = [copilot(), qwen()];
    write(c.file, c.header, c.turn(1), [
      c.line(6, 'hook.start', STOP),
      c.line(60, 'system.notification', { content: 'The build has ended.' }),
      c.line(62, 'tool.execution_start', { toolCallId: 't1', toolName: 'bash' }),
    ]);
    const functionCall = { id: 'c1', name: 'run_shell_command' };
    write(
      q.file,
      q.user(1, 'Build.'),
      q.answer(2, { text: 'Now.' }),
      q.answer(3, { functionCall }),
    );
    await runImport();
    for (const session of [c, q]) {
      expect(await show(session)).toMatchObject({
        doing: null,
        calls: [{ outcome: 'unfinished' }],
      });
    }
  });
});

describe('messages', () => {
  it('lines whose times are out of order keep the order of the conversation', async () => {
    const s = claude();
    write(s.file, [
      [s.user(0, 'Test.'), s.call(8), s.answer(8.95, { content: [text('They pass.')] })],
      [s.user(60, 'Commit.'), s.answer(59.9)],
    ]);
    await runImport();
    expect(await readItems(s)).toEqual([
      'prompt: Test.',
      'call',
      'text: They pass.',
      'prompt: Commit.',
      'text: Done.',
    ]);
  });

  it('what an agent says after an interruption is not lost', async () => {
    const [s, c] = [claude(), codex()];
    write(s.file, s.user(0, 'Go.'), s.user(2, '[Request interrupted by user]'), s.answer(9));
    const turn = c.turn(1, 'Go.');
    write(c.file, c.meta(), turn.slice(0, 3), c.event(2, 'turn_aborted'), turn.slice(3));
    await runImport();
    for (const session of [s, c]) expect(await readItems(session)).toContain('text: Done.');
  });

  it('a message that Codex writes in two forms shows once, without marks for its app', async () => {
    const c = codex();
    const item = (seconds: number, members: object) =>
      c.event(seconds, 'item_completed', { item: members });
    const said = (seconds: number, words: string, phase: string): Lines => [
      item(seconds, { type: 'AgentMessage', content: [{ type: 'Text', text: words }], phase }),
      c.line(seconds, 'response_item', {
        type: 'message',
        role: 'assistant',
        content: [text(words)],
      }),
    ];
    const answer =
      'It is committed.\n\n::git-stage{cwd="/srv/shop"}\n::git-commit{cwd="/srv/shop"}';
    write(c.file, c.meta(), c.event(1, 'task_started', { turn_id: newId(1) }), [
      item(1, { type: 'UserMessage', content: [text('Commit.')] }),
      said(2, 'I look at it.', 'commentary'),
      said(5, answer, 'final_answer'),
      c.event(5, 'task_complete', { last_agent_message: answer }),
    ]);
    await runImport();
    expect(await readItems(c)).toEqual([
      'prompt: Commit.',
      'text: I look at it.',
      'text: It is committed.',
    ]);
  });

  it('the search finds Chinese, Japanese and Korean words, and emoji', async () => {
    const s = claude();
    const prompts = [
      '请修复购物车的内存泄漏问题',
      '注文の合計が日本円で表示されない',
      '장바구니에서 사람이 사라집니다',
      'Ship it 🚀',
    ];
    write(
      s.file,
      prompts.map((prompt, i) => [s.user(i * 10, prompt), s.answer(i * 10 + 5)]),
    );
    await runImport();
    for (const words of [
      '泄漏',
      '车',
      '购物车 问题',
      '内存泄漏问题',
      '日本',
      '合計 表示',
      '사람',
      '🚀',
    ]) {
      await expect
        .poll(async () => (await api.call('GET /api/search', { text: words })).total.hits)
        .toBe(1);
    }
  });
});

describe('numbers', () => {
  it.each([
    ['beside its output', { total: 11_000, output: 300 }],
    ['inside its output, up to 1.3', { total: 11_000, output: 1000 }],
    ['inside its output, and no total', { output: 1000 }],
  ])('OpenCode can have its reasoning %s', async (_, counts) => {
    const tokens = { input: 10_000, reasoning: 700, ...counts };
    writeDatabase(
      opencode(
        [{ role: 'user' }, text('Count.')],
        [{ role: 'assistant', modelID: 'gpt-5.4', tokens }],
      ),
    );
    expect(await runImport()).toMatchObject({ outputTokens: 1000 });
  });

  it('a cost that an agent states counts, even without tokens, but a cost of 0 does not', async () => {
    const session = opencode(
      [{ role: 'user' }, text('Count.')],
      [{ role: 'assistant', modelID: 'house-router', cost: 0.25 }],
      [{ role: 'assistant', modelID: 'acme-large', cost: 0, tokens: { input: 10_000 } }],
    );
    writeDatabase(session);
    write(pi().file, readCase('pi', 'retry'));
    const { cost } = (await importAndShow(session)).usage.total;
    expect(cost).toMatchObject({ usd: expect.closeTo(0.29), estimatedUsd: expect.closeTo(0.04) });
    expect((await show({ id: '01a2b6be' })).usage.total.cost).toMatchObject({
      usd: 0.116,
      estimatedUsd: 0,
    });
  });

  it.each([
    ['is gone', false, 2],
    ['has its final count', true, 50],
  ])(
    'an answer in progress lines counts once if the file of its subagent %s',
    async (_, hasFile, output) => {
      const s = claude();
      const id = newId();
      const copy = s.answer(3, { id, stop: null, usage: { output_tokens: 2 } });
      const progress = s.line(3, {
        type: 'progress',
        data: { type: 'agent_progress', agentId: 'a1', message: copy },
      });
      const [call, result] = s.call(2, 'Task');
      write(s.file, s.user(0, 'Explore.'), call, progress, progress, result, s.answer(9));
      const side = { isSidechain: true, agentId: 'a1' };
      if (hasFile) write(s.subagentFile, s.answer(3, { id, usage: { output_tokens: 50 } }, side));
      expect((await importAndShow(s)).turns).toMatchObject([
        { inputTokens: 300, outputTokens: 20 + output },
      ]);
    },
  );

  it('the tokens of a turn over midnight count on the days of the time zone', async () => {
    // 18:30 UTC is midnight in Kolkata.
    const [c, midnight] = [codex(), 8.5 * 3600];
    const start = c.turn(midnight - 600, 'Run all night.', 0).slice(0, 3);
    write(c.file, c.meta(), start, c.count(midnight - 60, 1000), c.count(midnight + 60, 2000));
    const { sessionId } = await importAndShow(c);
    const { rows } = await api.call('GET /api/usage', {
      sessionId,
      by: 'day',
      zone: 'Asia/Kolkata',
      since: Date.parse(at(0)),
      until: Date.parse(at(86_400)),
    });
    expect(rows.map(({ key, inputTokens }) => `${key} ${inputTokens}`).sort()).toEqual([
      '2026-09-01 1000',
      '2026-09-02 2000',
    ]);
  });

  it('a session of Codex counts once if it is compressed between two imports', async () => {
    const c = codex();
    const path = write(c.file, c.meta(), c.turn(1, 'One.'));
    await runImport();
    writeText(`${c.file}.zst`, zstdCompressSync(readFileSync(path)));
    rmSync(path);
    expect(await runImport()).toMatchObject({ files: 1, events: 0, leftOut: [], unknownLines: 0 });
  });
});

describe('files', () => {
  it.each([2, 0])(
    'a JSON file of Gemini CLI with an indent of %i is whole, and has a title',
    async (indent) => {
      const g = gemini();
      const document = { ...g.header, messages: g.turn(1), summary: 'Order census' };
      writeText(g.file.replace(/l$/, ''), JSON.stringify(document, null, indent));
      expect(await runImport()).toMatchObject({ turns: 1, leftOut: [], unknownLines: 0 });
      expect((await show(g)).name).toBe('Order census');
    },
  );

  it('a JSON file of Gemini CLI that is cut says so', async () => {
    const g = gemini();
    const document = JSON.stringify({ ...g.header, messages: g.turn(1) }, null, 2);
    writeText(g.file.replace(/l$/, ''), document.slice(0, document.indexOf('Done.')));
    expect(await runImport()).toMatchObject({ turns: 1, leftOut: [{ reason: 'cut' }] });
  });

  it.each([
    '.kimi-code/sessions/wd_shop/s1/agents/agent-0/wire.jsonl',
    '.qwen/projects/shop/subagents/s1/agent-a1.jsonl',
  ])('an import says that it has left out %s', async (name) => {
    write(name, {});
    const example = expect.stringContaining(join(name));
    expect(await runImport()).toMatchObject({
      leftOut: [{ reason: 'unsupported', count: 1, example }],
    });
  });
});
