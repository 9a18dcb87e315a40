import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { adapter } from '@aepkit/adapters/claude-code';
import { transcript } from '@aepkit/adapters/claude-code/transcript';
import type { TranscriptStep } from '@aepkit/adapters/kit';
import { TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import { expect, it } from 'vitest';

import { codex } from '../../../live/transcripts/transcript-lines.js';
import {
  CODEX,
  findRecordings,
  GEMINI,
  withMachine,
} from '../../../live/transcripts/transcript-support.js';

const RECORDED = findRecordings(adapter.agent);
const SESSION = 'a0000000-0000-4000-8000-00000000000a';

it('an import stores sessions, turns, calls and tokens, and another one nothing', async () => {
  await withMachine(async ({ runImport, history }) => {
    expect(await runImport()).toMatchObject({
      state: 'done',
      files: 5,
      filesDone: 5,
      sessions: 4,
      turns: 7,
      calls: 6,
      answers: 12,
      inputTokens: 113_707,
      outputTokens: 533,
      unknownLines: 1,
      damagedFiles: [expect.stringContaining('00000000000a.jsonl') as string],
      unknownVersions: ['claude-code 2.1.150'],
    });
    expect(await runImport()).toMatchObject({ events: 0, filesDone: 5, unknownLines: 0 });
    // With a new date, the files are read again.
    expect(await runImport(true)).toMatchObject({ events: 0, unknownLines: 1 });
    const turns = await history.rows('turns', { limit: 20 });
    expect(
      turns.map(({ prompt, outcome, inputTokens }) => [prompt, outcome, inputTokens]),
    ).toContainEqual(['Fix the price of the red shoes', 'finished', 46_837]);
  });
});

it('the past begins with the oldest session, although its files were copied later', async () => {
  await withMachine(async ({ imports, runImport, history }) => {
    const [found] = await imports.find({ from: [adapter.agent] });
    await runImport();
    expect(found?.since).toBe(
      Math.min(...(await history.sessions()).map(({ firstTime }) => firstTime)),
    );
  });
});

it('an import does not bring deleted sessions back', async () => {
  await withMachine(async ({ runImport, history }) => {
    await runImport();
    await history.delete((await history.sessions()).map(({ sessionId }) => sessionId));
    expect(
      readFileSync(join(history.path, '../plugin-state/transcripts.json'), 'utf8'),
    ).not.toContain('home-dev-shop');
    rmSync(join(history.path, '../plugin-state/transcripts.json'));
    expect(await runImport()).toMatchObject({ state: 'done', events: 0, sessions: 0, turns: 0 });
    expect(await history.stats()).toMatchObject({ events: 0 });
  });
});

it.each([
  [
    CODEX,
    { files: 4, sessions: 3, turns: 5, calls: 6, answers: 6, inputTokens: 5600, outputTokens: 92 },
  ],
  [
    GEMINI,
    { files: 2, sessions: 1, turns: 2, calls: 3, answers: 4, inputTokens: 3600, outputTokens: 72 },
  ],
] as const)('an import stores the past of $adapter.agent once', async (agent, totals) => {
  await withMachine(async ({ runImport, history }) => {
    expect(await runImport()).toMatchObject({ state: 'done', unknownLines: 0, ...totals });
    expect((await history.sessions()).map(({ activity }) => activity?.folder)).toEqual(
      Array(totals.sessions).fill('~/shop'),
    );
    rmSync(join(history.path, '../plugin-state/transcripts.json'));
    expect(await runImport()).toMatchObject({ events: 0 });
  }, agent);
});

it('an imported title loses a secret that the first prompt names', async () => {
  await withMachine(async ({ runImport, events, past }) => {
    const thread = codex();
    const lines = [thread.meta(), ...thread.turn(1, 'Rotate DB_PASSWORD=tiger-42')];
    const index = { id: thread.id, thread_name: 'Replace tiger-42' };
    writeFileSync(join(past, '../session_index.jsonl'), `${JSON.stringify(index)}\n`);
    const file = join(past, `rollout-2026-09-01T10-00-00-${thread.id}.jsonl`);
    writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
    await runImport(false, undefined, 'redacted');
    expect(JSON.stringify(await events())).toContain('Replace [REDACTED:secret]');
  }, CODEX);
});

it('an import adds no calls that hooks have reported, although the transcript lacks their ids', async () => {
  await withMachine(async ({ hook, runImport, past, events }) => {
    const text = readFileSync(join(findRecordings('codex'), '../code-mode/0.146.0.jsonl'), 'utf8');
    const [, session_id] = /"session_id":"(.+?)"/.exec(text) ?? [];
    const [, turn_id] = /"turn_id":"(.+?)"/.exec(text) ?? [];
    writeFileSync(join(past, 'rollout-code-mode.jsonl'), text);
    const call = { tool_name: 'Bash', tool_use_id: 'exec-1', tool_input: { command: 'echo one' } };
    for (const hook_event_name of ['SessionStart', 'UserPromptSubmit', 'PreToolUse', 'Stop']) {
      await hook({ session_id, turn_id, hook_event_name, ...call }, Date.parse('2026-10-01'));
    }
    await runImport();
    const calls = (await events()).filter(
      ({ session, type }) => session === session_id && type === 'tool.requested',
    );
    expect(calls.map(({ subject }) => subject)).toEqual(['Bash', 'apply_patch']);
  }, CODEX);
});

it('an import gives a session of Codex the name from its index', async () => {
  await withMachine(async ({ runImport, history, past }) => {
    const session = 'c0000000-0000-7000-8000-00000000000c';
    const line = JSON.stringify({ id: session, thread_name: 'Red shoes' });
    writeFileSync(join(past, '../session_index.jsonl'), `${line}\n`);
    await runImport();
    const [summary] = await history.sessions({ session });
    expect(summary?.activity?.label).toBe('Red shoes');
  }, CODEX);
});

it.each([
  // With the tokens and the call of a subagent, for which the hooks of this test were silent.
  [
    CODEX,
    '2026/10/01/rollout-2026-10-01T10-00-00-c0000000-0000-7000-8000-00000000000c.jsonl',
    [
      'message.replied',
      'message.submitted',
      'run.error',
      'run.usage',
      'run.usage',
      'session.branch',
      'tool.completed',
      'tool.requested',
      'tool.status',
    ],
    [1300, 0],
    ['cat hats'],
  ],
  [
    GEMINI,
    'shop/chats/session-2026-10-01T10-00-a0000000.jsonl',
    ['message.replied', 'message.replied', 'run.usage', 'run.usage', 'run.usage', 'run.usage'],
    [2100, 1500],
    ['npm test', '~/shop/shoes.txt'],
  ],
] as const)(
  'transcripts add tokens and failures to the turns that hooks of $adapter.agent have reported',
  async (agent, file, added, inputTokens, failed) => {
    await withMachine(async ({ runImport, hook, history, reconciler, events }) => {
      const format = await TRANSCRIPT_FORMATS.get(agent.adapter.agent)?.();
      const path = join(history.path, '..', agent.folder, file);
      const reader = format!.createReader(path);
      const steps = readFileSync(path, 'utf8')
        .trimEnd()
        .split('\n')
        .flatMap((line) => reader.read(line) ?? []);
      // Hooks of Gemini CLI do not name turns.
      for (const {
        payload: { run: _run, ...payload },
        time,
      } of steps) {
        if (payload.hook_event_name !== 'Answer' && payload.hook_event_name !== 'Branch') {
          await hook({ ...payload, ...(agent === CODEX ? { transcript_path: path } : {}) }, time);
        }
      }
      await reconciler.pollAll();
      await runImport();
      // Ids of Events from transcripts have no time.
      const found = (await events()).filter(
        ({ session, id }) =>
          session === steps[0]?.payload.session_id && id.startsWith('0000000000'),
      );
      expect(found.map(({ type }) => type.replace(/^x\.[^.]+\./, '')).sort()).toEqual(added);
      expect(
        (await history.rows('turns', { sessionId: 1 })).map((turn) => turn.inputTokens),
      ).toEqual(inputTokens);
      // Hooks of Codex cannot say so.
      expect(
        (await history.rows('calls', { sessionId: 1, outcomes: ['failed'] })).map(
          ({ text }) => text,
        ),
      ).toEqual(failed);
    }, agent);
  },
);

const LINES = readFileSync(join(RECORDED, '-home-dev-shop', `${SESSION}.jsonl`), 'utf8')
  .trimEnd()
  .split('\n');

/**
 * The hook calls that the agent would have made in the recorded session, and the number of lines
 * that it had written until then.
 */
function recordedCalls(): readonly (TranscriptStep & { readonly lines: number })[] {
  const reader = transcript.createReader();
  const calls = LINES.flatMap((line, index) =>
    (reader.read(line) ?? []).map((step) => ({ ...step, lines: index + 1 })),
  );
  return calls.filter(({ events }) => events === undefined);
}

it('an import adds only the calls that hooks have missed, the messages and the tokens', async () => {
  const calls = recordedCalls();
  await withMachine(async ({ runImport, events, hook }) => {
    for (const call of calls) {
      if (call.payload.tool_use_id !== 'toolu_a2') await hook(call.payload, call.time);
    }
    const before = (await events()).length;
    await runImport();
    const added = (await events()).slice(before).filter(({ session }) => session === SESSION);
    expect(added.map(({ type, run, subject }) => `${type} ${run} ${subject}`).sort()).toEqual([
      'tool.completed run-a1 Bash',
      'tool.completed run-a1 Edit',
      'tool.requested run-a1 Bash',
      'tool.requested run-a1 Edit',
      'x.claude-code.message.replied run-a1 00000000-0000-4000-8000-000000000003.thinking',
      'x.claude-code.message.replied run-a1 00000000-0000-4000-8000-000000000004',
      'x.claude-code.message.replied run-a2 00000000-0000-4000-8000-000000000014',
      ...['a1', 'a1', 'a1', 'a1', 'a1', 'a2', 'a3', 'a5'].map(
        (run) => `x.claude-code.run.usage run-${run} undefined`,
      ),
      'x.claude-code.session.branch run-a1 undefined',
      'x.claude-code.session.model undefined undefined',
    ]);
  });
});

it('turns, calls and tokens count once, wherever an import comes between the hook calls', async () => {
  const calls = recordedCalls();
  for (const [at, { lines }] of calls.entries()) {
    await withMachine(async ({ runImport, hook, history, folder }) => {
      for (const call of calls.slice(0, at)) await hook(call.payload, call.time);
      // The agent writes a line before it calls the hook.
      writeFileSync(
        join(folder, `${SESSION}.jsonl`),
        LINES.slice(0, lines)
          .map((line) => `${line}\n`)
          .join(''),
      );
      await runImport(true);
      for (const call of calls.slice(at)) await hook(call.payload, call.time);
      writeFileSync(join(folder, `${SESSION}.jsonl`), LINES.map((line) => `${line}\n`).join(''));
      await runImport();
      const [session] = await history.sessions({ session: SESSION });
      expect([
        at,
        session?.activity?.turns,
        session?.activity?.calls,
        session?.activity?.inputTokens,
      ]).toEqual([at, 4, 5, 73_940]);
    });
  }
});

it('tokens of a turn come right after it, also if the agent writes them late, and another import adds none', async () => {
  const calls = recordedCalls();
  const end = calls.findIndex(({ payload }) => payload.hook_event_name === 'Stop');
  await withMachine(async ({ runImport, hook, history, folder, reconciler }) => {
    const path = join(folder, `${SESSION}.jsonl`);
    const written = calls[end]?.lines ?? 0;
    writeFileSync(
      path,
      LINES.slice(0, written - 1)
        .map((line) => `${line}\n`)
        .join(''),
    );
    for (const { payload, time } of calls.slice(0, end + 1)) {
      await hook({ ...payload, transcript_path: path }, time);
    }
    const tokens = async (): Promise<number | undefined> => {
      await reconciler.pollAll();
      await history.caughtUp();
      return (await history.sessions({ session: SESSION }))[0]?.activity?.inputTokens;
    };
    expect(await tokens()).toBeGreaterThanOrEqual(12_010 + 12_304);
    writeFileSync(
      path,
      LINES.slice(written - 1, written)
        .map((line) => `${line}\n`)
        .join(''),
      { flag: 'a' },
    );
    const withSubagent = 12_010 + 12_304 + 12_453 + 5007 + 5063;
    expect(await tokens()).toBe(withSubagent);
    await runImport(true);
    expect(await tokens()).toBe(withSubagent);
  });
});

it('the capture level of a hook call also limits what the monitor adds from the transcript', async () => {
  const calls = recordedCalls();
  const end = calls.findIndex(({ payload }) => payload.hook_event_name === 'Stop');
  await withMachine(async ({ hook, events, folder, reconciler }) => {
    const path = join(folder, `${SESSION}.jsonl`);
    for (const { payload, time } of calls.slice(0, end + 1)) {
      await hook({ ...payload, transcript_path: path }, time, 'metadata');
    }
    await reconciler.pollAll();
    const branches = (await events()).filter(({ type }) => type.endsWith('.session.branch'));
    expect(branches.map(({ data }) => data)).toEqual([undefined]);
  });
});

it('turns of agents that do not name them are found by their time', async () => {
  const session = 'c0000000-0000-4000-8000-00000000000c';
  const reader = transcript.createReader();
  const lines = readFileSync(join(RECORDED, '-home-dev-shop', `${session}.jsonl`), 'utf8')
    .trimEnd()
    .split('\n');
  const steps = [...lines.flatMap((line) => reader.read(line) ?? []), ...reader.end()].filter(
    ({ events }) => events === undefined,
  );
  await withMachine(async ({ runImport, hook, history }) => {
    for (const {
      payload: { prompt_id: _run, ...payload },
      time,
    } of steps) {
      await hook(payload, time - 60);
    }
    await runImport();
    const [summary] = await history.sessions({ session });
    const turns = await history.rows('turns', { sessionId: summary?.sessionId ?? 0 });
    expect(turns).toMatchObject([
      { prompt: 'List the files', outcome: 'finished', calls: 1, inputTokens: 9005 + 9043 },
    ]);
  });
});

it.each([
  [
    CODEX,
    '2026/10/01/rollout-2026-10-01T10-00-00-c0000000-0000-7000-8000-00000000000c.jsonl',
    1300,
  ],
  [GEMINI, 'shop/chats/session-2026-10-01T10-00-a0000000.jsonl', 3600],
] as const)(
  'tokens of the subagents of $adapter.agent come without an import',
  async (agent, file, inputTokens) => {
    await withMachine(async ({ hook, history, reconciler }) => {
      const path = join(history.path, '..', agent.folder, file);
      const session_id = agent === CODEX ? 'c0000000-0000-7000-8000-00000000000c' : SESSION;
      for (const name of ['SessionStart', 'SessionEnd']) {
        await hook(
          { session_id, hook_event_name: name, transcript_path: path },
          Date.parse('2026-10-01'),
        );
      }
      await reconciler.pollAll();
      await expect
        .poll(() => history.sessions(), { timeout: 20_000 })
        .toMatchObject([{ activity: { inputTokens } }]);
    }, agent);
  },
);

it.each([[['UserPromptSubmit']], [['UserPromptSubmit', 'SessionEnd']]])(
  'a turn of Codex shows its failure, although hooks report only %j',
  async (names) => {
    await withMachine(async ({ hook, history, reconciler }) => {
      const transcript_path = join(
        history.path,
        '../sessions/2026/10/01/rollout-2026-10-01T10-00-00-c0000000-0000-7000-8000-00000000000c.jsonl',
      );
      const call = {
        session_id: 'c0000000-0000-7000-8000-00000000000c',
        turn_id: 'd0000000-0000-7000-8000-000000000002',
        transcript_path,
      };
      for (const name of names) {
        await hook({ ...call, hook_event_name: name }, Date.parse('2026-10-01'));
      }
      await reconciler.pollAll();
      await expect
        .poll(() => history.rows('turns'), { timeout: 20_000 })
        .toMatchObject([{ outcome: 'limited', error: expect.any(String) as string }]);
    }, CODEX);
  },
);

const GEMINI_FILE = 'shop/chats/session-2026-10-01T10-00-a0000000.jsonl';
const START = Date.parse('2026-10-02');

/**
 * Returns lines of a Gemini CLI transcript. `at` is the time of a record, in seconds after the
 * start.
 */
function geminiLines(
  ...records: readonly { readonly at: number; readonly [member: string]: unknown }[]
): string {
  return records
    .map(
      ({ at, ...record }) =>
        `${JSON.stringify({ id: `r${at}`, timestamp: new Date(START + at * 1000), ...record })}\n`,
    )
    .join('');
}

it.each([
  ['missed the second of two equal calls', 'metadata', ['+ls', '-ls', '+pwd', '-pwd'], 3],
  ['missed the first call', 'full', ['+pwd', '-pwd', '+ls', '-ls'], 3],
  ['missed an end', 'redacted', ['+ls', '-ls', '+pwd', '+ls', '-ls'], 3],
  ['missed a start', 'redacted', ['+ls', '-ls', '-pwd', '+ls', '-ls'], 3],
  ['stored no input to compare', 'none', ['+ls', '-ls', '+pwd', '-pwd'], 2],
] as const)(
  'an import counts no call of Gemini CLI twice if hooks have %s',
  async (_name, ceiling, reported, calls) => {
    await withMachine(
      async ({ runImport, hook, history, past }) => {
        const toolCalls = ['ls', 'pwd', 'ls'].map((command, index) => ({
          id: `c${index}`,
          name: 'shell',
          args: { command },
          status: 'success',
        }));
        const records = geminiLines(
          { at: 0, type: 'user', content: 'Look' },
          { at: 1, type: 'gemini', toolCalls },
          { at: 2, type: 'gemini', content: 'Done.' },
        );
        writeFileSync(join(past, GEMINI_FILE), `{"sessionId":"s"}\n${records}`);
        const tools = reported.map((call) => ({
          hook_event_name: call.startsWith('+') ? 'BeforeTool' : 'AfterTool',
          tool_name: 'shell',
          tool_input: { command: call.slice(1) },
        }));
        for (const payload of [
          { hook_event_name: 'BeforeAgent' },
          ...tools,
          { hook_event_name: 'AfterAgent' },
        ]) {
          await hook({ session_id: 's', ...payload }, START);
        }
        await runImport();
        const rows = await history.rows('calls');
        expect(rows).toHaveLength(calls);
        expect(rows.filter(({ outcome }) => outcome === 'running')).toEqual([]);
        rmSync(join(history.path, '../plugin-state/transcripts.json'));
        expect(await runImport()).toMatchObject({ events: 0 });
      },
      GEMINI,
      { ceiling },
    );
  },
);

const API_ERROR = { type: 'error', content: '[API Error: no quota left]' };
const FAILED = { outcome: 'limited', error: 'API Error: no quota left' };

it('an import shows that a turn of Gemini CLI has failed', async () => {
  await withMachine(async ({ runImport, history, past }) => {
    writeFileSync(
      join(past, GEMINI_FILE),
      `{"sessionId":"s"}\n${geminiLines({ at: 0, type: 'user', content: 'Look' }, { at: 1, ...API_ERROR })}`,
    );
    await runImport();
    expect(await history.rows('turns')).toMatchObject([FAILED]);
  }, GEMINI);
});

it('tokens and errors of Gemini CLI go to their own turn, also if the agent writes them after its hook', async () => {
  await withMachine(async ({ hook, history, past, reconciler }) => {
    const path = join(past, GEMINI_FILE);
    const records = geminiLines(
      { at: 1, type: 'user', content: 'One' },
      { at: 2, type: 'gemini', content: 'Done.', tokens: { input: 7 } },
      { at: 11, type: 'user', content: 'Two' },
    );
    writeFileSync(path, `{"sessionId":"s"}\n${records}`);
    for (const [name, at] of [
      ['BeforeAgent', 0],
      ['AfterAgent', 3],
      ['BeforeAgent', 10],
    ] as const) {
      await hook({ session_id: 's', hook_event_name: name }, START + at * 1000);
    }
    await hook(
      { session_id: 's', hook_event_name: 'AfterAgent', transcript_path: path },
      START + 12_000,
    );
    await reconciler.pollAll();
    await expect
      .poll(() => history.rows('turns'), { timeout: 20_000, interval: 5 })
      .toMatchObject([{ inputTokens: 7 }, { inputTokens: 0 }]);
    appendFileSync(path, geminiLines({ at: 13, ...API_ERROR }));
    await reconciler.pollAll();
    await expect
      .poll(() => history.rows('turns'), { timeout: 20_000, interval: 5 })
      .toMatchObject([{ outcome: 'finished' }, FAILED]);
  }, GEMINI);
});

it('an import adds no second call for a failure that was reported without its start', async () => {
  await withMachine(async ({ runImport, hook, history }) => {
    const calls = recordedCalls();
    const failure = calls.find(({ payload }) => payload.hook_event_name === 'PostToolUseFailure');
    const id = failure?.payload.tool_use_id;
    for (const { payload, time } of calls) {
      const isItsStart = payload.hook_event_name === 'PreToolUse' && payload.tool_use_id === id;
      if (!isItsStart) await hook(payload, time);
    }
    await runImport();
    const rows = await history.rows('calls', { sessionId: 1 });
    expect(rows.filter(({ callId }) => callId === id)).toMatchObject([{ outcome: 'failed' }]);
  });
});
