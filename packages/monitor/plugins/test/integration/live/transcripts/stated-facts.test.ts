// What lists say about imported sessions: lines, projects, outcomes, titles and costs.
import { rmSync } from 'node:fs';
import { join } from 'node:path';

import { describe, expect, it } from 'vitest';

import {
  api,
  home,
  importAndShow,
  readItems,
  runImport,
  show,
  useImports,
  write,
} from '../../../live/transcripts/imported-home.js';
import { claude, codex, newId, opencode, pi } from '../../../live/transcripts/transcript-lines.js';

useImports();

type Claude = ReturnType<typeof claude>;

const NO_COUNTS = { linesAdded: null, linesRemoved: null };
const TAX = '/srv/shop/tax.ts';
const text = (words: string) => [{ type: 'text', text: words }];

function call(
  s: Claude,
  seconds: number,
  [name, input]: [string, object],
  result: object = {},
  output = 'ok',
) {
  const id = newId();
  return [
    s.answer(seconds, { content: [{ type: 'tool_use', id, name, input }], stop: 'tool_use' }),
    s.user(seconds + 1, [{ type: 'tool_result', tool_use_id: id, content: output }], {
      toolUseResult: result,
    }),
  ];
}

function run(s: Claude, seconds: number, command: string, stdout: string) {
  return call(s, seconds, ['Bash', { command }], { stdout, stderr: '' }, stdout);
}

function writeDatabase(file: string, sql: string): void {
  const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
  using database = new DatabaseSync(write(file));
  database.exec(sql);
}

/** Returns the counts of the list, the turn, Changes, its file and the conversation. */
async function readCounts(session: { readonly id: string }) {
  const shown = await importAndShow(session);
  const { sessionId } = shown;
  const changes = await api.call('GET /api/sessions/{sessionId}/files', { sessionId });
  const { items } = await api.call('GET /api/sessions/{sessionId}/conversation', { sessionId });
  expect(shown.changedFiles).toBe(1);
  return [
    shown,
    shown.turns[0],
    changes,
    changes.files[0],
    items.find(({ kind }) => kind === 'edits'),
  ];
}

describe('lines', () => {
  it('a file that OpenCode rewrites has no counts', async () => {
    const state = {
      status: 'completed',
      input: { filePath: TAX, content: 'a\nb\n' },
      output: 'Wrote file successfully.',
      metadata: { exists: true },
    };
    const s = opencode(
      [{ role: 'user' }, { type: 'text', text: 'Raise the tax' }],
      [
        { role: 'assistant', finish: 'stop' },
        { type: 'tool', tool: 'write', callID: 'c1', state },
      ],
    );
    writeDatabase(s.file, s.sql);
    expect(await readCounts(s)).toMatchObject(Array(5).fill(NO_COUNTS));
  });

  it.each([
    ['is counted as one new line', 'rate = 7', { linesAdded: 1, linesRemoved: 0 }],
    ['has no counts if a formatter ran in between', 'rate = 7;', NO_COUNTS],
  ])('a file that is created and edited %s', async (_, before, counts) => {
    const s = claude();
    const created = { type: 'create', filePath: TAX, content: 'rate = 7\n', structuredPatch: [] };
    const structuredPatch = [
      { oldStart: 1, oldLines: 1, newStart: 1, newLines: 1, lines: [`-${before}`, '+rate = 19;'] },
    ];
    write(
      s.file,
      s.user(0, 'Add the tax rate'),
      call(s, 1, ['Write', { file_path: TAX, content: created.content }], created),
      call(s, 3, ['Edit', { file_path: TAX, old_string: before, new_string: 'rate = 19;' }], {
        filePath: TAX,
        structuredPatch,
      }),
      s.answer(5),
    );
    expect(await readCounts(s)).toMatchObject([counts, counts, counts, counts, NO_COUNTS]);
  });
});

describe('projects', () => {
  async function findProjects(...folders: string[]) {
    const sessions = folders.map((cwd) => {
      const s = claude();
      write(s.file, s.user(0, 'Fix the header', { cwd }), s.answer(1));
      return s;
    });
    await runImport();
    return (await Promise.all(sessions.map(show))).map(({ project }) => project);
  }

  it('removed worktrees are grouped by the name in their path, wherever they were', async () => {
    const folders = [
      'worktrees/shop/totals',
      'worktrees/shop/feat/coupons',
      '.herdr/worktrees/blog/one',
    ];
    expect(await findProjects(...folders.map((name) => `/home/al/${name}`))).toEqual([
      '~/worktrees/shop',
      '~/worktrees/shop',
      '~/.herdr/worktrees/blog',
    ]);
  });

  it('a drive letter in either case is one project', async () => {
    expect(await findProjects('K:\\shop', 'k:\\shop')).toEqual(['K:\\shop', 'K:\\shop']);
  });

  it("a transcript that moves to a worktree's folder is still one session", async () => {
    const s = claude();
    const first = [s.user(0, 'Fix the total'), s.answer(1)];
    write(s.file, first);
    await runImport();
    rmSync(join(home, s.file));
    const cwd = '/srv/shop/.claude/worktrees/totals';
    const moved = { type: 'relocated', sessionId: s.id, relocatedCwd: cwd };
    write(
      s.file.replace('-shop/', '-shop--totals/'),
      first,
      moved,
      s.user(5, 'Here', { cwd }),
      s.answer(6),
    );
    expect(await importAndShow(s)).toMatchObject({
      project: '/srv/shop',
      inputTokens: 200,
      turns: [{}, {}],
    });
  });
});

describe('turns', () => {
  it('two sessions that share a prompt id both keep their end, once', async () => {
    const [planning, working, promptId] = [claude(), claude(), newId()];
    write(
      planning.file,
      planning.user(0, 'Plan the rounding', { promptId }),
      planning.call(1),
      planning.user(3, text('[Request interrupted by user for tool use]')),
    );
    await runImport();
    const lines = [
      working.user(9, 'Implement the following plan:\n\n# Round', { promptId }),
      working.answer(10),
    ];
    write(working.file, lines);
    const shown = await importAndShow(working);
    expect(shown).toMatchObject({ outcome: 'done', turns: [{ answer: 'Done.' }] });
    expect(await show(planning)).toMatchObject({ outcome: 'stopped' });

    write(working.file.replace('-shop/', '-copy/'), lines);
    expect(await importAndShow(working)).toMatchObject({ turns: shown.turns, inputTokens: 100 });
  });

  it.each([':', ' while you were working:'])(
    "what follows 'Another Claude session sent a message%s' isn't the person's prompt",
    async (ending) => {
      const s = claude();
      const message =
        '<teammate-message teammate_id="a" summary="Found a bug">\nIn cart.ts\n</teammate-message>';
      write(
        s.file,
        s.user(0, 'Review the cart'),
        s.answer(1),
        s.user(
          5,
          `Another Claude session sent a message${ending}\n${message}\n\nThis is not from your user.`,
        ),
        s.answer(6),
      );
      await runImport();
      expect(await readItems(s)).toContain('notice: Message from another session: Found a bug');
    },
  );

  it("a session of pi that starts with a skill has the person's words in its title", async () => {
    const s = pi();
    const content = '<skill name="tidy" location="/a">\nBe neat.\n</skill>\n\nRound the totals';
    write(s.file, s.header, s.message(0, { role: 'user', content }), s.turn(0).slice(1));
    expect(await importAndShow(s)).toMatchObject({ name: '/skill:tidy Round the totals' });
  });

  it('so has one of Claude Code, even if they begin on the next line', async () => {
    const s = claude();
    write(s.file, s.user(0, '/tidy\nRound the totals'), s.answer(1));
    expect(await importAndShow(s)).toMatchObject({ name: '/tidy Round the totals' });
  });
});

describe('tests', () => {
  it("a runner that is started by its file's name replaces an earlier failure", async () => {
    const s = claude();
    write(
      s.file,
      s.user(0, 'Run the tests'),
      run(s, 1, 'pnpm test', '\n  1 passing (3s)\n  1 failing\n'),
      run(s, 3, 'node node_modules/mocha/bin/mocha.js out/cart.test.js', '\n  13 passing (3s)\n'),
      s.answer(5),
    );
    expect(await importAndShow(s)).toMatchObject({ tests: 'passed' });
  });

  it.each([
    ['go test -v ./... 2>&1 | tee test.log', null],
    ['go test -v ./...', 'passed'],
  ])('the preview of a long output of `%s` gives %s', async (command, tests) => {
    const s = claude();
    const stdout =
      `ok  \texample.com/shop/tax\t0.01s\n${'=== RUN   TestCart\n--- PASS: TestCart (0.00s)\n'.repeat(650)}`.slice(
        0,
        30_000,
      );
    const result = {
      stdout,
      stderr: '',
      persistedOutputPath: '/srv/b1.txt',
      persistedOutputSize: 62_669,
    };
    write(
      s.file,
      s.user(0, 'Run the tests'),
      call(s, 1, ['Bash', { command }], result),
      s.answer(5),
    );
    expect(await importAndShow(s)).toMatchObject({ tests });
  });
});

describe('tokens', () => {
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
});
