import { expect, it } from 'vitest';

import {
  api,
  importAndShow,
  runImport,
  show,
  useImports,
  write,
  writeDatabase,
} from '../../../live/transcripts/imported-home.js';
import { claude, codex, opencode } from '../../../live/transcripts/transcript-lines.js';

useImports();

it('each response counts once if a gateway gives them all the same id', async () => {
  const sessions = [claude(), claude()];
  for (const s of sessions) {
    const answer = (seconds: number, input_tokens: number, stop: string | null = 'end_turn') =>
      s.answer(seconds, { id: 'relay', usage: { input_tokens }, stop }, { requestId: undefined });
    write(
      s.file,
      s.user(0, 'Count the orders'),
      answer(1, 100, 'tool_use'),
      answer(2, 200, null),
      answer(3, 200),
      s.user(5, 'And the refunds'),
      answer(6, 200),
    );
  }
  await runImport();
  for (const s of sessions) expect(await show(s)).toMatchObject({ inputTokens: 500 });
});

it('usage that Codex writes three times counts once', async () => {
  const s = codex();
  const usage = { input_tokens: 1000 };
  const record = s.line(5, 'token_usage_record', {
    thread_id: s.id,
    response_id: 'resp_1',
    usage,
    turn_token_usage: usage,
    thread_token_usage: usage,
  });
  const turn = s.turn(0, 'Count the orders', 1000, [record]);
  write(s.file, s.meta(), turn.slice(0, -1), turn.slice(-2));
  expect(await importAndShow(s)).toMatchObject({ inputTokens: 1000 });
});

it("a workflow's subagents count for their session, and its journal is no session", async () => {
  const s = claude();
  const folder = s.subagentFile.replace('agent-a1.jsonl', 'workflows/wf_1');
  const subagent = { isSidechain: true, agentId: 'a1' };
  const { total } = await api.call('GET /api/sessions', {});
  write(s.file, s.user(0, 'Audit the cart'), s.call(1, 'Workflow'), s.answer(9));
  write(
    `${folder}/agent-a1.jsonl`,
    s.user(3, 'Audit the tax', subagent),
    s.answer(4, {}, subagent),
  );
  write(`${folder}/journal.jsonl`, { type: 'started', key: 'k1', agentId: 'a1' });
  expect(await importAndShow(s)).toMatchObject({ inputTokens: 300 });
  expect(await api.call('GET /api/sessions', {})).toMatchObject({
    total: { sessions: total.sessions + 1 },
  });
});

it("a fork of OpenCode doesn't pay again for the history that it copies", async () => {
  const paid = { cost: 1, tokens: { input: 100, output: 10 } };
  const turn = [
    [{ role: 'user' }, { type: 'text', text: 'Round the totals' }],
    [
      { role: 'assistant', finish: 'stop', ...paid },
      { type: 'step-finish', reason: 'stop', ...paid },
    ],
  ] as const;
  const fork = opencode(...turn, ...turn);
  // The copies keep their times, which are before the fork's own.
  const rename =
    "UPDATE session SET title = 'Orders (fork #1)', time_created = time_created + 15000;";
  writeDatabase(fork.file, fork.sql + rename);
  expect(await importAndShow(fork)).toMatchObject({ usd: 1 });
});
