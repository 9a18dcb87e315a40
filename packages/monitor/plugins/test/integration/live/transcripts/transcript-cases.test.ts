// Forms of transcripts that real files and public bug reports have shown.
import { cpSync, renameSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { describe, expect, it, vi } from 'vitest';

import {
  api,
  home,
  hook,
  importAndShow,
  PATIENT,
  runImport,
  show,
  useImports,
  write,
} from '../../../live/transcripts/imported-home.js';
import {
  at,
  claude,
  codex,
  copilot,
  gemini,
  type Lines,
  newId,
  pi,
} from '../../../live/transcripts/transcript-lines.js';

const SUBAGENT = { isSidechain: true, agentId: 'a1', promptId: undefined };

useImports();

describe('tokens and cost', () => {
  it('an answer in several lines counts once, with its final output', async () => {
    const s = claude();
    const streamed = (seconds: number, members?: object): Lines => {
      const id = newId();
      return [9, 9, 159].map((output_tokens, i) =>
        s.answer(
          seconds + i,
          { id, stop: i === 2 ? 'end_turn' : null, usage: { output_tokens } },
          members,
        ),
      );
    };
    write(
      s.file,
      s.user(0, 'One.'),
      streamed(1),
      s.user(10, 'Two.'),
      streamed(11, { requestId: undefined }),
    );
    expect(await runImport()).toMatchObject({ inputTokens: 200, outputTokens: 318 });
  });

  it('a fork of Codex counts only its own turn', async () => {
    const [parent, fork] = [codex(), codex(600)];
    const past = [parent.meta(), ...parent.turn(1, 'One.'), ...parent.turn(20, 'Two.', 2000)];
    write(parent.file, past);
    const copy = past.map((line) => ({ ...line, timestamp: at(600) }));
    write(
      fork.file,
      fork.meta({ forked_from_id: parent.id }),
      copy,
      parent.turn(630, 'Three.', 4000),
    );
    expect(await runImport()).toMatchObject({ sessions: 2, turns: 3, inputTokens: 7000 });
  });

  it('Copilot CLI has the tokens of its totals, and without them those of its output', async () => {
    const [ended, killed] = [copilot(), copilot()];
    const usage = { inputTokens: 12_000, outputTokens: 400, cacheReadTokens: 8000 };
    const totals = { modelMetrics: { 'gpt-5.4': { usage } } };
    write(ended.file, ended.header, ended.turn(1), ended.line(9, 'session.shutdown', totals));
    write(killed.file, killed.header, killed.turn(1));
    expect(await importAndShow(ended)).toMatchObject(usage);
    expect(await show(killed)).toMatchObject({ inputTokens: 0, outputTokens: 400 });
  });

  it('the fast mode of Claude Code and the priority tier of Codex cost more', async () => {
    const [s, c] = [claude(), codex()];
    const usage = { input_tokens: 100_000, output_tokens: 10_000, speed: 'fast' };
    write(s.file, s.user(0, 'One.'), s.answer(5, { model: 'claude-opus-4-8', usage }));
    const tier = (seconds: number, service_tier?: string): object =>
      c.event(seconds, 'thread_settings_applied', { thread_settings: { service_tier } });
    write(
      c.file,
      c.meta(),
      tier(0, 'priority'),
      c.turn(1, 'One.', 100_000),
      tier(9),
      c.turn(10, 'Two.', 100_000),
    );
    expect((await importAndShow(s)).usd).toBeCloseTo(1.5);
    expect((await show(c)).usd).toBeCloseTo(0.5 + 0.25);
  });

  it('an answer bills its advisor as a model of its own', async () => {
    const s = claude();
    const iterations = [
      { type: 'message', input_tokens: 400, output_tokens: 40 },
      {
        type: 'advisor_message',
        model: 'claude-opus-4-7',
        input_tokens: 100_000,
        output_tokens: 4000,
      },
      { type: 'message', input_tokens: 600, output_tokens: 60 },
    ];
    const usage = { input_tokens: 1000, output_tokens: 100, iterations };
    write(s.file, s.user(0, 'Plan it.'), s.answer(5, { model: 'claude-sonnet-4-6', usage }));
    const shown = await importAndShow(s);
    expect(shown.usd).toBeCloseTo(0.6045, 4);
    expect(shown.model).toBe('claude-sonnet-4-6');
    expect(shown.usage.rows).toMatchObject([
      { key: 'claude-opus-4-7', inputTokens: 100_000 },
      { key: 'claude-sonnet-4-6', inputTokens: 1000 },
    ]);
  });

  it.each([
    { first: 200_000, second: 200_000, usd: 1 },
    { first: 10_000, second: 300_000, usd: 1.525 },
    { first: 210_000, second: 290_000, usd: 1.975 },
  ])(
    'requests of $first and $second tokens each have the price of their size',
    async ({ first, second, usd }) => {
      const c = codex();
      write(c.file, c.meta(), c.turn(1, 'One.', second, [c.count(2, first)]));
      expect((await importAndShow(c)).usd).toBeCloseTo(usd, 4);
    },
  );

  it('a cache for an hour costs more', async () => {
    const s = claude();
    const usage = {
      input_tokens: 0,
      output_tokens: 0,
      cache_creation_input_tokens: 100_000,
      cache_creation: { ephemeral_5m_input_tokens: 40_000, ephemeral_1h_input_tokens: 60_000 },
    };
    write(s.file, s.user(0, 'One.'), s.answer(5, { usage }));
    expect((await importAndShow(s)).usd).toBeCloseTo(0.51, 4);
  });

  it('the setting of prices counts, and the report names each model without a price', async () => {
    const s = claude();
    const usage = { input_tokens: 1_000_000, output_tokens: 0 };
    const turns = ['acme-large', 'acme-small'].map((model, i) => [
      s.user(i * 10, 'Go.'),
      s.answer(i * 10 + 5, { model, usage }),
    ]);
    write(s.file, turns);
    expect(await importAndShow(s)).toMatchObject({
      usd: 4,
      usage: { unpriced: [{ model: 'acme-small', tokens: 1_000_000 }] },
    });
  });

  it('the totals of Claude Code add its compactions once, also after a resume', async () => {
    const s = claude();
    const compaction = s.line(60, { type: 'system', subtype: 'compact_boundary' });
    const first = [s.user(0, 'One.'), s.answer(5, { usage: { input_tokens: 12_000 } }), compaction];
    write(s.file, first, s.totals(62_000), s.totals(62_000));
    expect(await runImport()).toMatchObject({ inputTokens: 62_000 });
    write(s.file, first, s.totals(62_000), s.user(100, 'Two.'), s.answer(105), s.totals(62_107));
    expect(await runImport()).toMatchObject({ inputTokens: 107 });
  });

  it('the totals of Claude Code do not add subagents, origins of forks or renamed models again', async () => {
    const [s, fork, renamed] = [claude(), claude(), claude()];
    write(s.file, s.user(0, 'One.'), s.answer(5), s.totals(1200, 'claude-sonnet-4-5[1m]'));
    write(s.subagentFile, s.answer(30, {}, SUBAGENT));
    const copy = [fork.user(0, 'One.'), fork.answer(5, {}, { requestSessionId: s.id })];
    write(fork.file, copy, fork.user(60, 'Two.'), fork.answer(65), fork.totals(1300));
    write(
      renamed.file,
      renamed.user(0, 'One.'),
      renamed.answer(5),
      renamed.totals(100, 'gateway/large'),
    );
    expect((await importAndShow(s)).usage.rows).toMatchObject([{ inputTokens: 1200 }]);
    expect(await show(fork)).toMatchObject({ inputTokens: 100 });
    expect(await show(renamed)).toMatchObject({ inputTokens: 100 });
  });
});

describe('folders', () => {
  it('an import names a project folder that is a link', async () => {
    const [plain, linked] = [claude(), claude()];
    write(plain.file, plain.user(0, 'One.'), plain.answer(5));
    const target = write(`shared/${linked.id}.jsonl`, linked.user(0, 'Two.'), linked.answer(5));
    symlinkSync(dirname(target), join(home, '.claude/projects/-srv-web'), 'junction');
    expect(await runImport()).toMatchObject({
      sessions: 1,
      leftOut: [{ reason: 'link', count: 1 }],
    });
  });

  it('a second account of Claude Code has a past, and tokens in a live turn', async () => {
    const old = claude();
    write(old.file.replace('.claude', '.claude-work'), old.user(0, 'One.'), old.answer(5));
    expect(await runImport()).toMatchObject({ sessions: 1 });

    const s = claude(() => new Date().toISOString());
    const file = s.file.replace('.claude', '.claude-work');
    const turn = { session_id: s.id, prompt_id: newId(), transcript_path: join(home, file) };
    await hook('claude-code', { ...turn, hook_event_name: 'UserPromptSubmit', prompt: 'Two.' });
    write(file, s.user(0, 'Two.', { promptId: turn.prompt_id }), s.answer(0));
    await expect.poll(() => show(s), PATIENT).toMatchObject({ inputTokens: 100 });
    await hook('claude-code', { ...turn, hook_event_name: 'SessionEnd' });
  });

  it('pi can keep its sessions in a folder of their own', async () => {
    const p = pi();
    vi.stubEnv('PI_CODING_AGENT_SESSION_DIR', join(home, 'pi-sessions'));
    write(`pi-sessions/2026-09-01_${p.id}.jsonl`, p.header, p.turn(1));
    expect(await importAndShow(p)).toMatchObject({ inputTokens: 100, model: 'claude-sonnet-4-5' });
  });

  it('a session of Codex counts once if it is archived between two imports', async () => {
    const [a, b] = [codex(), codex(100)];
    const archived = (file: string): string =>
      file.replace('sessions/2026/09/01', 'archived_sessions');
    const path = write(a.file, a.meta(), a.turn(1, 'One.'));
    write(archived(b.file), b.meta(), b.turn(101, 'Two.', 2000));
    expect(await runImport()).toMatchObject({ inputTokens: 3000 });
    renameSync(path, join(home, archived(a.file)));
    expect(await runImport()).toMatchObject({ events: 0 });
  });
});

describe('turns', () => {
  it('the subagents of all versions of Codex belong to the turn of their parent', async () => {
    const parent = codex();
    write(parent.file, parent.meta(), parent.turn(1, 'Review the cart.'));
    const spawned = { subagent: { thread_spawn: { parent_thread_id: parent.id } } };
    const named = { parent_thread_id: parent.id, session_id: parent.id };
    for (const form of [
      { source: spawned },
      { source: { subagent: 'review' }, parent_thread_id: parent.id },
      { source: spawned, ...named },
      { source: { subagent: { other: 'guardian' } }, ...named },
    ]) {
      const subagent = codex(2);
      write(subagent.file, subagent.meta(form), subagent.turn(3, 'Look.', 500));
    }
    expect(await runImport()).toMatchObject({ sessions: 1 });
    expect((await show(parent)).turns).toMatchObject([{ inputTokens: 3000 }]);
  });

  it.each([
    ['names no turn', () => undefined],
    ['names a turn that nobody has started', () => newId()],
    ['names that turn', (first: string) => first],
  ])('a subagent of the first of many turns counts there if it %s', async (_, nameTurn) => {
    const s = claude();
    const promptId = newId();
    const later = [1, 2, 3, 4, 5, 6].map((n) => [s.user(n * 600, 'Go on.'), s.answer(n * 600 + 5)]);
    write(s.file, s.user(0, 'Explore.', { promptId }), s.call(1, 'Task'), s.answer(10), later);
    const side = { ...SUBAGENT, promptId: nameTurn(promptId) };
    write(s.subagentFile, s.user(2, 'Look.', side), s.call(3, 'Bash', side), s.answer(8, {}, side));
    const { turns, calls } = await importAndShow(s);
    expect(turns).toMatchObject([
      { outcome: 'finished', calls: 2, inputTokens: 400 },
      ...later.map(() => ({ outcome: 'finished', calls: 0, inputTokens: 100 })),
    ]);
    expect(calls).toMatchObject([{ turn: 1 }, { turn: 1 }]);
  });

  it('a recording of Claude Code 2.0.29 has its subagent in the first of two turns', async () => {
    const adapter = import.meta.resolve('@aepkit/adapters/package.json');
    const recording = new URL('recordings/claude-code/older/2.0.29', adapter);
    cpSync(recording, join(home, '.claude/projects/-home-dev-shop'), { recursive: true });
    expect((await importAndShow({ id: '49976460' })).turns).toMatchObject([
      { prompt: 'Explore the shop.', outcome: 'finished', calls: 2, inputTokens: 2600 },
      { prompt: 'Thanks.', calls: 0, inputTokens: 1000 },
    ]);
  });

  it('/goal starts a turn, and a command that needs no model starts none', async () => {
    const s = claude();
    const command = (seconds: number, name: string, args: string): Lines => [
      s.user(seconds, '<local-command-caveat>Do not answer.</local-command-caveat>', {
        isMeta: true,
      }),
      s.user(seconds, `<command-name>${name}</command-name>\n<command-args>${args}</command-args>`),
      s.user(seconds, '<local-command-stdout>Set.</local-command-stdout>'),
    ];
    const instruction = s.user(0, 'Work until the goal is reached.', { isMeta: true });
    write(
      s.file,
      command(0, '/goal', 'All tests pass'),
      instruction,
      s.call(2),
      command(4, '/model', 'opus'),
      s.answer(5),
    );
    expect((await importAndShow(s)).turns).toMatchObject([
      { prompt: '/goal All tests pass', outcome: 'finished', calls: 1, inputTokens: 200 },
    ]);
  });

  it('work that Codex starts without a prompt is a turn', async () => {
    const c = codex();
    const call = c.line(11, 'response_item', {
      type: 'function_call',
      name: 'shell',
      call_id: 'c1',
    });
    write(c.file, c.meta(), c.turn(1, 'One.'), c.turn(10, undefined, 500, [call]));
    expect((await importAndShow(c)).turns).toMatchObject([
      { inputTokens: 1000 },
      {
        prompt: 'The agent continued without a prompt',
        answer: 'Done.',
        calls: 1,
        inputTokens: 500,
      },
    ]);
  });

  it('the autopilot of Copilot CLI continues its turn, and finishes it with a summary', async () => {
    const c = copilot();
    write(c.file, c.header, c.turn(1), [
      c.line(7, 'user.message', { content: '', isAutopilotContinuation: true }),
      c.line(8, 'assistant.message', { content: '', toolRequests: [{ toolCallId: 'c1' }] }),
      c.line(8, 'tool.execution_start', { toolCallId: 'c1', toolName: 'task_complete' }),
      c.line(8, 'tool.execution_complete', { toolCallId: 'c1', success: true }),
      c.line(8, 'session.task_complete', { summary: 'The cart is fixed.' }),
    ]);
    expect((await importAndShow(c)).turns).toMatchObject([
      { outcome: 'finished', answer: 'The cart is fixed.' },
    ]);
  });

  it('a copied prompt in two lines starts no turn', async () => {
    const s = claude();
    const [old, id] = [{ promptId: undefined, requestId: undefined }, newId()];
    const parts = ['<ide_opened_file>cart.ts</ide_opened_file>', 'Fix the cart.'].map((text) => ({
      type: 'text',
      text,
    }));
    const copy = [parts.map((part) => s.user(600, [part], old)), s.answer(600, { id }, old)];
    write(
      s.file,
      s.user(0, parts, old),
      s.answer(5, { id }, old),
      copy,
      s.user(601, 'Go on.', old),
      s.answer(605, {}, old),
    );
    expect((await importAndShow(s)).turns).toMatchObject([
      { outcome: 'finished' },
      { outcome: 'finished' },
    ]);
  });

  it('a compaction that a person has asked for is work', async () => {
    const session = { id: newId() };
    const send = (name: string) =>
      hook('claude-code', { session_id: session.id, hook_event_name: name, trigger: 'manual' });
    for (const name of ['UserPromptSubmit', 'Stop', 'PreCompact']) await send(name);
    expect(await show(session)).toMatchObject({ state: 'working' });
    await send('PostCompact');
    expect(await show(session)).toMatchObject({ state: 'your-turn' });
  });

  it('nothing runs in an old file that ends with a call', async () => {
    const s = claude();
    write(s.file, s.user(0, 'Close it.'), s.call(5, 'mcp__tracker__update_issue')[0]);
    expect(await importAndShow(s)).toMatchObject({
      doing: null,
      calls: [{ outcome: 'unfinished', text: 'id: 7, status: closed' }],
    });
  });

  it('a turn that breaks off is interrupted, and only one with Esc is stopped', async () => {
    const s = claude();
    const esc = s.user(12, '[Request interrupted by user]');
    const call = (id: string) => ({
      stop: 'tool_use',
      content: [{ type: 'tool_use', id, name: 'Bash', input: { command: 'make' } }],
    });
    write(
      s.file,
      s.user(0, 'One.'),
      s.answer(1, call('a')),
      s.user(10, 'Two.'),
      s.answer(11, call('b')),
      esc,
      s.user(20, 'Three.'),
      s.answer(21),
    );
    await runImport();
    const outcomes = (await show(s)).turns.map(({ outcome }) => outcome);
    expect(outcomes.toSorted()).toEqual(['cancelled', 'finished', 'unfinished']);
  });

  it('a search of the web is a call, and "Request cancelled" ends a turn of Gemini CLI', async () => {
    const [s, c, g] = [claude(), codex(), gemini()];
    write(
      s.file,
      s.user(0, 'One.'),
      s.answer(5),
      { type: 'bridge-session' },
      { type: 'file-history-delta' },
    );
    const search = { type: 'web_search_call', status: 'completed', action: { query: 'vat rates' } };
    write(c.file, c.meta(), c.turn(1, 'Look it up.', 1000, [c.line(2, 'response_item', search)]));
    write(g.file, g.header, g.line(0, 'user', 'Count.'), g.line(3, 'info', 'Request cancelled.'));
    expect(await runImport()).toMatchObject({ unknownLines: 0 });
    expect((await show(c)).calls).toMatchObject([{ text: 'vat rates', outcome: 'completed' }]);
    expect((await show(g)).turns).toMatchObject([{ outcome: 'cancelled' }]);
  });
});

describe('words', () => {
  it('a prompt from an editor shows what the person has typed', async () => {
    const [s, c] = [claude(), codex()];
    const parts = ['<ide_opened_file>cart.ts is open.</ide_opened_file>', 'Fix the cart.'];
    write(
      s.file,
      s.user(
        0,
        parts.map((text) => ({ type: 'text', text })),
      ),
      s.answer(5),
    );
    const wrapped =
      '# Context from my IDE setup:\n\n## Active file: cart.ts\n\n## My request for Codex:\nFix the cart.\n';
    write(c.file, c.meta({ source: 'vscode' }), c.turn(1, wrapped));
    expect((await importAndShow(s)).turn?.prompt).toBe('Fix the cart.');
    expect((await show(c)).turn?.prompt).toBe('Fix the cart.');
  });

  it('the notice of a background task leaves the prompt of the person in the list', async () => {
    const s = claude();
    const notice =
      '<task-notification>\n<task-id>a1</task-id>\n<summary>Review finished</summary>\n</task-notification>';
    write(s.file, s.user(0, 'Review the cart.'), s.answer(5), s.user(60, notice), s.answer(65));
    expect((await importAndShow(s)).turn?.prompt).toBe('Review the cart.');
  });

  it('a session has the name that a person has given to it', async () => {
    const [s, c, p] = [claude(), codex(), pi()];
    write(s.file, s.user(0, 'Fix it.'), s.answer(5), {
      type: 'custom-title',
      customTitle: 'invoice-export',
      sessionId: s.id,
    });
    write(
      c.file,
      c.meta(),
      c.turn(1, 'Fix it.'),
      c.event(9, 'thread_name_updated', { thread_name: 'tax-rules' }),
    );
    write(p.file, p.header, p.turn(1), { type: 'session_info', name: 'refunds', timestamp: at(9) });
    expect((await importAndShow(s)).name).toContain('invoice-export');
    expect((await show(c)).name).toContain('tax-rules');
    expect((await show(p)).name).toContain('refunds');
  });

  it('the search finds what a person has typed while Codex worked', async () => {
    const c = codex();
    const typed = c.event(3, 'user_message', { message: 'Leave the zebra module alone.' });
    write(c.file, c.meta(), c.turn(1, 'Run the tests.', 1000, [typed]));
    await runImport();
    expect((await api.call('GET /api/search', { text: 'zebra' })).total.hits).toBe(1);
  });

  it('code stays readable unless the floor of the specification matches it, and the user name is removed', async () => {
    const code = [
      'const batchInputTokens = result.usage?.inputTokens ?? 0;',
      '.refine((data) => data.password === data.confirm, {',
      '"input_tokens": usage.get("input_tokens", 0),',
      'GH_TOKEN: ${{ secrets.GITHUB_TOKEN }}',
    ];
    // AEP-0003 §9.4 removes every value that is assigned to these names.
    const floor = [
      'password: z.string().min(8, "too short"),',
      'const password = form.get("pw") as string;',
      'Auth{Token: cfg.Source.Token, Insecure: true}',
      'token: ${{ secrets.GITHUB_TOKEN }}',
    ];
    const path = 'Read /Users/kimberly/.claude/projects/-Users-kimberly-shop/notes.md';
    const s = claude();
    const typed = [...code, ...floor, path];
    write(
      s.file,
      typed.map((line, i) => [s.user(i * 10, line), s.answer(i * 10 + 5)]),
    );
    const prompts = (await importAndShow(s)).turns.map(({ prompt }) => prompt);
    expect(prompts.pop()).not.toContain('kimberly');
    expect(prompts.slice(0, code.length)).toEqual(code);
    for (const prompt of prompts.slice(code.length)) expect(prompt).toContain('[REDACTED:');
  });
});

describe('damaged files', () => {
  it('a file that lacks its beginning gives a session with its tokens, for each agent', async () => {
    const [s, c, g, p, h] = [claude(), codex(), gemini(), pi(), copilot()];
    write(s.file, s.call(1), s.answer(5));
    write(c.file, c.turn(1, 'Lost.').slice(3));
    write(g.file, g.turn(1).slice(1));
    write(p.file, p.turn(1).slice(1));
    write(h.file, h.turn(1).slice(1));
    const totals = { sessions: 5, inputTokens: 1400, outputTokens: 430, unknownLines: 0 };
    expect(await runImport()).toMatchObject(totals);
  });

  it('the file of a subagent gives a session if that of its session is gone', async () => {
    const s = claude();
    const side = { ...SUBAGENT, promptId: newId() };
    write(s.subagentFile, s.user(2, 'Look.', side), s.call(3, 'Bash', side), s.answer(8, {}, side));
    expect(await runImport()).toMatchObject({ sessions: 1, calls: 1 });
    expect(await show(s)).toMatchObject({ inputTokens: 200, turns: [] });
  });

  it('joined files give a session each, and their parts add nothing later', async () => {
    const ofCodex = [codex(100), codex()].map((c) => ({
      ...c,
      lines: [c.meta(), c.turn(101, 'One.')],
    }));
    const ofClaude = [claude(), claude()].map((s) => ({
      ...s,
      lines: [s.user(0, 'One.'), s.answer(5)],
    }));
    const others = [gemini, pi, copilot].map((create) =>
      [create(), create()].map((each) => ({ ...each, lines: [each.header, each.turn(1)] })),
    );
    const pairs = [ofCodex, ofClaude, ...others];
    for (const pair of pairs) {
      write(
        pair[0]?.file ?? '',
        pair.map(({ lines }) => lines),
      );
    }
    expect(await runImport()).toMatchObject({ sessions: 10, turns: 10, unknownLines: 0 });
    for (const { id, file, lines } of pairs.flat()) {
      expect((await show({ id })).turns).toMatchObject([{ outcome: 'finished' }]);
      write(file, lines);
    }
    expect(await runImport()).toMatchObject({ events: 0 });
  });

  it('lines of an unknown version are counted, and the rest is read', async () => {
    const s = claude();
    write(
      s.file,
      s.user(0, 'One.'),
      s.line(1, { type: 'hologram', version: '9.0.0' }),
      s.answer(5),
    );
    const unknown = { unknownLines: 1, unknownVersions: ['claude-code 9.0.0'] };
    expect(await runImport()).toMatchObject({ sessions: 1, inputTokens: 100, ...unknown });
  });

  it('an import says that it has left out the copied answers of a branch of pi', async () => {
    const p = pi(600);
    write(p.file, { ...p.header, parentSession: '/gone/first.jsonl' }, p.turn(1));
    expect(await runImport()).toMatchObject({
      inputTokens: 0,
      leftOut: [{ reason: 'copies', count: 1 }],
    });
  });
});
