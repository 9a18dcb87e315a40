import {
  appendFileSync,
  cpSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

import { findTranscripts } from '@aepkit/agents/transcripts';
import { createStateStore } from '@aepkit/endpoint/internal';
import { CAPTURES } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import { HubError } from '@aepkit/hub';
import { createRedactor } from '@aepkit/redaction';
import { checkEmission, StreamValidator, validatePayload } from '@aepkit/taxonomy';
import { needs } from '@aepkit/testkit/system';
import { Thread } from '@aepkit/utils/threads';
import { beforeAll, describe, expect, it, vi } from 'vitest';

import { Imports } from '../../../../src/live/transcripts/import-job.js';
import { isSynced } from '../../../../src/live/transcripts/new-files.js';
import type { ReadThread } from '../../../../src/live/transcripts/open-file.js';
import { readBatches } from '../../../../src/live/transcripts/read-file.js';
import type { ReadTasks } from '../../../../src/live/transcripts/read-tasks.js';
import {
  CLAUDE,
  CODEX,
  findRecordings,
  GEMINI,
  said,
  untilEnd,
  withMachine,
} from '../../../live/transcripts/transcript-support.js';

vi.setConfig({ testTimeout: 60_000 });

async function readPrompts(history: History): Promise<string[]> {
  return (await history.rows('turns')).map(({ prompt, answer }) => `${prompt} ${answer}`).sort();
}

describe.for([CLAUDE, CODEX, GEMINI])('$adapter.agent', (agent) => {
  const name = agent.adapter.agent;
  let whole: readonly string[];
  let prompts: readonly string[];
  beforeAll(async () => {
    whole = await withMachine(async ({ runImport, events, history }) => {
      await runImport();
      prompts = await readPrompts(history);
      return said(await events());
    }, agent);
  });

  it.for(CAPTURES)('an import stores valid Events at the capture level %s', async (ceiling) => {
    await withMachine(
      async ({ runImport, events }) => {
        await runImport();
        const stored = await events();
        const stream = new StreamValidator();
        expect([
          ...stored.flatMap((event) => [
            ...validatePayload(event),
            ...checkEmission(event),
            ...stream.push(event),
          ]),
          ...stream.end(),
        ]).toEqual([]);
        expect(stored.map(({ capture }) => capture)).toContain(ceiling);
        expect(/shoes|prices/.test(JSON.stringify(stored))).toBe(
          ceiling === 'redacted' || ceiling === 'full',
        );
      },
      agent,
      { ceiling },
    );
  });

  it('an import with a capture level gives earlier imports the text of a first import at that level', async () => {
    await withMachine(
      async ({ runImport, events, history }) => {
        await runImport();
        const [first] = await history.sessions();
        await history.mark(first!.sessionId, { name: 'mine' });
        const findShoes = async () => (await history.search({ text: 'shoes' })).hits.length;
        expect(await findShoes()).toBe(0);

        const progress = await runImport(false, undefined, 'redacted');
        expect(progress).toMatchObject({ sessions: 0, turns: 0, calls: 0, outputTokens: 0 });
        expect(progress.eventsWithText).toBeGreaterThan(0);
        expect(said(await events())).toEqual(whole);
        expect(await findShoes()).toBeGreaterThan(0);
        expect(await readPrompts(history)).toEqual(prompts);
        expect(await history.sessions({ sessionId: first!.sessionId })).toMatchObject([
          { marks: { name: 'mine' } },
        ]);
      },
      agent,
      { ceiling: 'metadata' },
    );
  });

  it('transcripts that arrive in reverse order give the same Events', async () => {
    await withMachine(async ({ runImport, events }) => {
      const files = (await findTranscripts(name)).map(({ path }) => ({
        path,
        content: readFileSync(path),
      }));
      for (const { path } of files) rmSync(path);
      for (const { path, content } of files.toSorted((a, b) => (a.path < b.path ? 1 : -1))) {
        writeFileSync(path, content);
        // While the agent writes, the file of a subagent waits for that of its session.
        await runImport(true);
      }
      await runImport();
      expect(said(await events())).toEqual(whole);
    }, agent);
  });

  it('transcripts that grow between imports give the same Events as whole ones', async () => {
    await withMachine(async ({ runImport, events, past }) => {
      const files = await findTranscripts(name);
      const parts = 9;
      for (let part = 0; part <= parts; part += 1) {
        cpSync(findRecordings(name), past, { recursive: true });
        for (const { path, bytes } of files) {
          // A subagent writes only after its turn has started.
          const isWaiting = /subagents|chats[\\/].+[\\/]|0e\.jsonl$/.test(path) && part < parts - 1;
          truncateSync(path, isWaiting ? 0 : Math.floor((bytes * part) / parts));
        }
        await runImport(part < parts);
      }
      expect(said(await events())).toEqual(whole);
    }, agent);
  });
});

/** Returns a line of a Claude Code transcript. */
function claudeLine(type: string, id: string, message: object, members: object = {}): string {
  return `${JSON.stringify({ sessionId: 's', cwd: '/code/blog', timestamp: '2026-10-02T10:00:00Z', ...members, type, uuid: id, requestId: id, message })}\n`;
}

/** Returns a prompt and its answer of 10 input tokens, as lines of a Claude Code transcript. */
function claudeTurn(id: string, prompt = 'Hello', members: object = {}): string {
  const answer = {
    id,
    content: [{ type: 'text', text: 'Done.' }],
    stop_reason: 'end_turn',
    usage: { input_tokens: 10 },
  };
  return (
    claudeLine('user', `p${id}`, { content: prompt }, members) +
    claudeLine('assistant', `a${id}`, answer, members)
  );
}

function claudeTurns(count: number, prompt?: string): string {
  return Array.from({ length: count }, (_, index) => claudeTurn(String(index), prompt)).join('');
}

/** Replaces the transcripts in a folder. */
function writeOnly(past: string, files: Readonly<Record<string, string>>): void {
  rmSync(past, { recursive: true, force: true });
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(join(past, name, '..'), { recursive: true });
    writeFileSync(join(past, name), content);
  }
}

it('an import of a project finds the folder of Gemini CLI beside its transcripts, and skips sessions without one', async () => {
  needs('symbolic links');
  await withMachine(async ({ runImport, history, past }) => {
    const session = (id: string): string =>
      `{"sessionId":"${id}"}\n{"id":"${id}","timestamp":"2026-10-02T10:00:00Z","type":"user","content":"Hello"}\n`;
    const chats = Object.fromEntries(
      ['shop', 'blog', 'unknown', 'linked'].map((id) => [
        `${id}/chats/session-1.jsonl`,
        session(id),
      ]),
    );
    writeOnly(past, {
      ...chats,
      'shop/.project_root': '/code/shop',
      'blog/.project_root': '/code/blog',
    });
    symlinkSync(join(past, 'shop/.project_root'), join(past, 'linked/.project_root'));
    await runImport(false, '/code/shop');
    expect(await history.sessions()).toMatchObject([
      { session: 'shop', activity: { folder: '/code/shop' } },
    ]);
    expect(await runImport()).toMatchObject({ sessions: 3 });
  }, GEMINI);
});

it('an import of a project includes its worktrees, also deleted ones', async () => {
  await withMachine(async ({ runImport, history, past }) => {
    // Agents record their folder's real path.
    const code = join(realpathSync.native(past), '..', 'code');
    const line = (id: string, folder = id): string =>
      `${JSON.stringify({
        type: 'user',
        uuid: id,
        sessionId: id,
        cwd: join(code, folder),
        timestamp: '2026-10-02T10:00:00Z',
        message: { content: 'Hello' },
      })}\n`;
    writeOnly(code, {
      'shop/.git/worktrees/tax/gitdir': '../../../../tax/.git',
      'shop/.git/worktrees/gone/gitdir': '../../../../gone/.git',
      'tax/.git': 'gitdir: ../shop/.git/worktrees/tax',
      'forged/.git': 'gitdir: ../shop/.git/worktrees/tax',
    });
    writeOnly(past, {
      ...Object.fromEntries(['tax', 'gone', 'forged'].map((id) => [`a/${id}.jsonl`, line(id)])),
      'a/beside.jsonl': line('beside', 'shop.worktrees/beside'),
    });
    await runImport(false, join(code, 'shop'));
    const names = (await history.sessions()).map(({ session }) => session);
    expect(names.sort()).toEqual(['beside', 'gone', 'tax']);
  });
});

it('an import of a project skips a session of another folder that has only a prompt', async () => {
  await withMachine(async ({ runImport, past }) => {
    writeOnly(past, { 'blog/s.jsonl': claudeLine('user', 'p', { content: 'Hello' }) });
    expect(await runImport(false, '/code/shop')).toMatchObject({ events: 0 });
    expect(await runImport(false, '/code/blog')).toMatchObject({ sessions: 1 });
  });
});

it('an import of one project leaves out the subagents of another one, also if hooks have reported their session', async () => {
  await withMachine(async ({ runImport, hook, past }) => {
    await hook(
      { session_id: 's', hook_event_name: 'SessionStart', cwd: '/code/blog' },
      Date.UTC(2026, 0),
    );
    const subagent = (agentId: string): string =>
      claudeTurn(agentId, 'Look around', { isSidechain: true, agentId });
    const files = { 'blog/agent-1.jsonl': subagent('1'), 'blog/s.jsonl': claudeTurns(1) };
    writeOnly(past, files);
    expect(await runImport(false, '/code/shop')).toMatchObject({ events: 0 });
    expect(await runImport(false, '/code/blog')).toMatchObject({ inputTokens: 20 });
    // This import skips the file of the session.
    writeOnly(past, { ...files, 'blog/agent-2.jsonl': subagent('2') });
    expect(await runImport(false, '/code/blog')).toMatchObject({ inputTokens: 10 });
  });
});

it('warm-up subagents of Claude Code 2.0.65 add tokens to their session even if it has no prompt, start no turn, and do not stay new', async () => {
  await withMachine(async ({ runImport, imports, past }) => {
    const warmUp = (agentId: string, sessionId: string): string =>
      claudeTurn(agentId, 'Warmup', { isSidechain: true, agentId, sessionId });
    writeOnly(past, {
      'blog/agent-1.jsonl': warmUp('1', 's'),
      'blog/s.jsonl': claudeTurns(1),
      'blog/agent-2.jsonl': warmUp('2', 'unused'),
      'blog/unused.jsonl': '',
    });
    expect(await runImport()).toMatchObject({
      files: 4,
      filesDone: 4,
      sessions: 2,
      turns: 1,
      inputTokens: 30,
      unknownLines: 0,
    });
    expect(await imports.find({ from: ['claude-code'] })).toMatchObject([{ newFiles: 0 }]);
  });
});

it('an import that was stopped in the middle of a file continues with the rest', async () => {
  await withMachine(async ({ runImport, imports, deps, history, past }) => {
    writeOnly(past, { 'blog/s.jsonl': claudeTurns(100) });
    const add = deps.hookIngest.add.bind(deps.hookIngest);
    vi.spyOn(deps.hookIngest, 'add').mockImplementationOnce((...batch) => {
      void imports.stop();
      return add(...batch);
    });
    const { state, turns } = await runImport();
    expect([state, turns > 0 && turns < 100]).toEqual(['stopped', true]);
    expect(await runImport()).toMatchObject({ state: 'done', turns: 100 - turns });
    expect(await history.sessions()).toMatchObject([
      { activity: { turns: 100, inputTokens: 1000 } },
    ]);
  });
});

/** Returns a turn of Claude Code with one call: its prompt, call, result and answer. */
function claudeCallLines(id: string): string[] {
  const call = { type: 'tool_use', id: `call${id}`, name: 'Bash', input: { command: 'ls' } };
  const result = { type: 'tool_result', tool_use_id: call.id, content: 'README.md' };
  const [prompt = '', answer = ''] = claudeTurn(id).split(/(?<=\n)/);
  const content = [{ type: 'text', text: 'Let me look.' }, call];
  return [
    prompt,
    claudeLine('assistant', `c${id}`, { id: `c${id}`, content, usage: { input_tokens: 1 } }),
    claudeLine('user', `r${id}`, { content: [result] }, { toolUseResult: { stdout: 'README.md' } }),
    answer,
  ];
}

const claudeCalls = (...ids: string[]): string => ids.flatMap(claudeCallLines).join('');

it('an import of a file that has grown compares only its new calls, also after a restart', async () => {
  await withMachine(async ({ runImport, deps, history, events, past, data }) => {
    const lines = ['1', '2', '3'].flatMap(claudeCallLines);
    // The second call is still open.
    writeOnly(past, { 'blog/s.jsonl': lines.slice(0, 6).join('') });
    await runImport(true);
    const [first] = (await events()).filter(({ type }) => type === 'tool.completed');

    appendFileSync(join(past, 'blog/s.jsonl'), lines.slice(6).join(''));
    const storedIds = vi.spyOn(history, 'storedIds');
    const restarted = await Imports.open(createStateStore(data), deps);
    restarted.start(ALL);
    await untilEnd(restarted);
    const stored = await events();
    const starts = stored.filter(({ type }) => type === 'tool.requested');
    const ends = stored.filter(({ type }) => type === 'tool.completed');
    expect(ends).toMatchObject(starts.map(({ id, run }) => ({ cause: id, run })));
    expect(ends).toMatchObject(
      Array(3).fill({ data: { result_redacted: { stdout: 'README.md' } } }),
    );
    expect(storedIds.mock.calls.flat(2)).toContain(ends[1]!.id);
    expect(storedIds.mock.calls.flat(2)).not.toContain(first!.id);
  });
});

it('a resumed import still removes a secret that was found in the part stored earlier', async () => {
  await withMachine(async ({ runImport, deps, events, past, data }) => {
    const secret = 'Zq8xT3vLm29pWk';
    const call = (id: string, output: string) =>
      claudeCallLines(id).join('').replaceAll('README.md', output);
    writeOnly(past, { 'blog/s.jsonl': call('1', `DB_PASSWORD=${secret}`) });
    await runImport(true);

    appendFileSync(join(past, 'blog/s.jsonl'), call('2', `signed in with ${secret}`));
    const restarted = await Imports.open(createStateStore(data), deps);
    restarted.start(ALL);
    await untilEnd(restarted);
    const stored = JSON.stringify(await events());
    expect(stored).toContain('signed in with');
    expect(stored).not.toContain(secret);
  });
});

it.for([
  ['rewritten', claudeCalls('1', '3', '4'), 2],
  ['cut', claudeCalls('3'), 1],
  ['joined to an earlier one', claudeCalls('3', '1', '2'), 1],
  ['joined to its own copy', claudeCalls('1', '2', '1', '2'), 0],
] as const)(
  'an import adds all new calls of a file that was %s, and no others',
  async ([, text, calls]) => {
    await withMachine(async ({ runImport, past }) => {
      writeOnly(past, { 'blog/s.jsonl': claudeCalls('1', '2') });
      await runImport();
      writeOnly(past, { 'blog/s.jsonl': text });
      expect(await runImport()).toMatchObject({ calls, turns: calls, inputTokens: 11 * calls });
    });
  },
);

it.each([
  ['redacted', undefined, 0],
  ['metadata', undefined, 1],
  ['metadata', '/', 1],
] as const)(
  'after an import at the level %s for the project %s, and one with text, %i files lack text',
  async (capture, project, count) => {
    await withMachine(async ({ runImport, imports, deps, past }) => {
      const countLacking = async () =>
        (await imports.find({ from: ['claude-code'], capture: 'redacted' }))[0]?.newFiles;
      const levels = { ceiling: capture, ceilings: {} };
      vi.spyOn(deps, 'planCapture').mockReturnValueOnce({ capture, levels, redaction: {} });
      writeOnly(past, { 'blog/s.jsonl': claudeCalls('1') });
      await runImport(false, project);
      writeOnly(past, { 'blog/s.jsonl': claudeCalls('1', '2') });
      await runImport();
      expect(await countLacking()).toBe(count);
      await runImport(false, undefined, 'redacted');
      expect(await countLacking()).toBe(0);
    });
  },
);

it('an import of a file that has grown adds its earlier messages if the capture level has risen', async () => {
  await withMachine(async ({ runImport, deps, events, past }) => {
    const levels = { ceiling: 'metadata', ceilings: {} } as const;
    vi.spyOn(deps, 'planCapture').mockReturnValueOnce({
      capture: 'metadata',
      levels,
      redaction: {},
    });
    for (const text of [claudeCalls('1'), claudeCalls('1', '2')]) {
      writeOnly(past, { 'blog/s.jsonl': text });
      await runImport();
    }
    expect((await events()).filter(({ data }) => data?.text === 'Let me look.')).toHaveLength(2);
  });
});

it('keeping up reads a large file again only after a multiple of the time that its reading took', () => {
  const file = { agent: 'claude-code', path: '/s.jsonl', bytes: 50e6, modifiedAt: 1 };
  const reading = { state: 'recent', isOutdated: true, capture: undefined, endedAt: 0 } as const;
  expect(isSynced([{ ...reading, ms: 10_000 }], file, 60_000)).toBe(true);
  expect(isSynced([{ ...reading, ms: 1000 }], file, 60_000)).toBe(false);
  expect(isSynced([{ ...reading, ms: 10_000 }], { ...file, bytes: 1000 }, 60_000)).toBe(false);
});

it('an import counts a line that the adapter rejects with its own version, and stores the rest of the batch', async () => {
  await withMachine(async ({ runImport, past }) => {
    const turn = (sessionId: string, version: string): string =>
      claudeTurn(version, 'Hello', { sessionId, version });
    writeOnly(past, {
      'blog/s.jsonl': turn('a', '2.1.1') + turn('b'.repeat(5000), '2.1.2') + turn('c', '2.1.3'),
    });
    expect(await runImport()).toMatchObject({ turns: 2, unknownVersions: ['claude-code 2.1.2'] });
  });
});

it('an import does not keep the file or its lines in memory', async () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const usedBytes = (): number => {
    collectGarbage();
    const { heapUsed, external } = process.memoryUsage();
    return heapUsed + external;
  };
  await withMachine(async ({ runImport, past }) => {
    // This also loads the code, which must not count.
    await runImport();
    writeOnly(past, { 'blog/s.jsonl': claudeTurns(200, 'word '.repeat(40_000)) });
    const [file] = await findTranscripts('claude-code');
    const request = {
      file: file!,
      isQuiet: true,
      levels: { ceiling: 'none', ceilings: {} },
    } as const;
    const before = usedBytes();
    const used: number[] = [];
    for await (const { offset } of readBatches(request, createRedactor())) {
      if (offset > 30_000_000) used.push(usedBytes());
    }
    // The file has 40 MB. The reader has a buffer of 8 MB.
    expect(used.length).toBeGreaterThan(1);
    expect(Math.max(...used) - before).toBeLessThan(20_000_000);
  });
});

const ALL = { from: ['claude-code'] };

/** Writes a session of one turn, as it was some days ago. */
function writeSession(past: string, id: string, daysAgo: number, members: object = {}): string {
  const path = join(past, 'blog', `${id}.jsonl`);
  const seconds = Date.now() / 1000 - daysAgo * 86_400;
  mkdirSync(join(past, 'blog'), { recursive: true });
  writeFileSync(path, claudeTurn(id, 'Hello', { sessionId: id, ...members }));
  utimesSync(path, seconds, seconds);
  return path;
}

/** Returns the sessions in the order in which Events were stored for them. */
async function listArrivals(history: History): Promise<(string | undefined)[]> {
  const names = (await Array.fromAsync(history.events())).map(({ event }) => event.session);
  return names.filter((name, index) => name !== names[index - 1]);
}

it('an import stores the newest session first, and a subagent right after its session', async () => {
  await withMachine(async ({ imports, history, past }) => {
    writeOnly(past, {});
    writeSession(past, 'a-old', 9);
    const timestamp = new Date(Date.now() - 4 * 86_400_000).toISOString();
    const side = { timestamp, sessionId: 'b-new', isSidechain: true };
    writeSession(past, 'b-new', 2, { timestamp });
    writeSession(past, 'c-middle', 5);
    writeSession(past, 'agent-1', 1, { ...side, agentId: '1' });
    writeSession(past, 'agent-2', 3, { ...side, agentId: '2' });
    imports.start(ALL);
    await untilEnd(imports);
    expect(await listArrivals(history)).toEqual(['b-new', 'c-middle', 'a-old']);
    expect(imports.progress()).toMatchObject({ filesDone: 5, inputTokens: 50 });
  });
});

it('after an import, the monitor adds sessions without hooks, and reads no file twice', async () => {
  await withMachine(async ({ imports, deps, history, hook, past }) => {
    writeOnly(past, {});
    writeSession(past, 'first', 3);
    await imports.sync();
    expect(await history.sessions()).toEqual([]);

    imports.start({ ...ALL, project: '/code/blog' });
    await untilEnd(imports);
    const growing = writeSession(past, 'second', 0);
    writeSession(past, 'elsewhere', 0, { cwd: '/code/shop' });
    // Its hooks store no text, and keeping up must not add any.
    const hooked = writeSession(past, 'hooked', 0);
    await hook({ session_id: 'hooked', hook_event_name: 'SessionStart' }, Date.now(), 'none');
    await imports.sync();
    expect(await listArrivals(history)).toEqual(['first', 'hooked', 'second']);

    const calls = vi.spyOn(deps.thread, 'call');
    appendFileSync(growing, claudeTurn('more', 'Again', { sessionId: 'second' }));
    appendFileSync(hooked, claudeTurn('more2', 'Again', { sessionId: 'hooked' }));
    await imports.sync();
    await imports.sync();
    expect(calls.mock.calls.filter(([task]) => task === 'open')).toHaveLength(1);
    expect(await history.sessions({ session: 'second' })).toMatchObject([
      { activity: { turns: 2 } },
    ]);
  });
});

it.for([
  { state: 'on', sessions: ['first', 'second'] },
  { state: 'off', sessions: ['first'] },
])('background imports are $state: the history has $sessions', async ({ state, sessions }) => {
  await withMachine(async ({ imports, history, past }) => {
    writeOnly(past, {});
    writeSession(past, 'first', 3);
    imports.start(ALL);
    await untilEnd(imports);
    writeSession(past, 'second', 0);

    const sync = vi.spyOn(imports, 'sync');
    // The first poll starts at once.
    void imports.watch(() => state === 'on');
    await sync.mock.results[0]?.value;
    expect(await listArrivals(history)).toEqual(sessions);
  });
});

it('an import that a full disk has ended continues by itself, unless a person stops it', async () => {
  await withMachine(async ({ imports, deps, history, past, data }) => {
    writeOnly(past, {});
    for (const [index, id] of ['a', 'b', 'c'].entries()) writeSession(past, id, 1 + index / 10);
    const add = deps.hookIngest.add.bind(deps.hookIngest);
    const storeOneBatch = () =>
      vi
        .spyOn(deps.hookIngest, 'add')
        .mockRejectedValue(new HubError('overloaded', 'the disk is almost full'))
        .mockImplementationOnce(add);
    storeOneBatch();
    imports.start(ALL);
    await untilEnd(imports, 'failed');
    expect(imports.progress()).toMatchObject({ error: 'the disk is almost full', filesDone: 1 });

    storeOneBatch();
    const restarted = await Imports.open(createStateStore(data), deps);
    void restarted.watch(() => false);
    await untilEnd(restarted, 'failed');
    expect(restarted.progress()).toMatchObject({ sessions: 1, filesDone: 2 });
    await restarted.stop();
    await restarted.close();

    storeOneBatch();
    const afterStop = await Imports.open(createStateStore(data), deps);
    const isWanted = vi.fn(() => true);
    void afterStop.watch(isWanted);
    await expect.poll(() => isWanted).toHaveBeenCalled();
    await afterStop.close();
    expect([afterStop.progress(), await listArrivals(history)]).toEqual([undefined, ['a', 'b']]);
  });
});

it('an import reads all files again if the history has lost its last commits', async () => {
  await withMachine(async ({ runImport, deps, history, data }) => {
    await runImport();
    expect(await (await Imports.open(createStateStore(data), deps)).find(ALL)).toMatchObject([
      { newFiles: 0 },
    ]);
    vi.spyOn(history, 'offset').mockReturnValueOnce(1);
    const [found] = await (await Imports.open(createStateStore(data), deps)).find(ALL);
    expect(found?.newFiles).toBe(found?.files);
  });
});

it('an import stores what it can read of damaged files, and says what it has left out', async () => {
  await withMachine(async ({ runImport, past }) => {
    const turn = (id: string): string => claudeTurn(id, 'Hello', { sessionId: id });
    writeOnly(past, {
      'blog/cut.jsonl': `${turn('cut')}{"type":"user","mess`,
      'blog/no-break.jsonl': turn('no-break').trimEnd(),
      'blog/long.jsonl': `[${'1,'.repeat(4_300_000)}1]\n${turn('long')}`,
      'blog/joined.jsonl': turn('one') + turn('two') + turn('one'),
      'blog/empty.jsonl': '{"type":"mode"}\n',
    });
    const { leftOut, ...progress } = await runImport();
    expect(progress).toMatchObject({ sessions: 5, turns: 5, inputTokens: 50, unknownLines: 0 });
    expect(
      leftOut.map((each) => `${each.reason} ${each.count} ${basename(each.example!)}`),
    ).toEqual(['cut 1 cut.jsonl', 'empty 1 empty.jsonl', 'long-line 1 long.jsonl']);
  });
});

it('if the thread dies in a file, the import says so in one line, and reads the next file', async () => {
  await withMachine(async ({ deps, past, data }) => {
    writeOnly(past, {});
    writeSession(past, 'fatal', 1);
    writeSession(past, 'next', 2);
    const thread = new Thread<ReadTasks>(
      new URL('../../../../dist/live/transcripts/transcript-thread.js', import.meta.url),
    );
    let opened = 0;
    const dying: ReadThread = {
      stop: () => thread.stop(),
      call(task, ...values) {
        const result = thread.call(task, ...values);
        if (task === 'open') opened += 1;
        // At its memory limit, Node ends a thread in the same way.
        if (task === 'open' && opened === 1) void thread.stop();
        return result;
      },
    };
    const imports = await Imports.open(createStateStore(data), { ...deps, thread: dying });
    imports.start(ALL);
    await untilEnd(imports);
    expect(imports.progress()).toMatchObject({
      sessions: 1,
      leftOut: [
        {
          reason: 'unreadable',
          count: 1,
          example: expect.stringContaining('fatal.jsonl') as string,
        },
      ],
    });
  });
});

it('an import leaves the last turn open in a file that has grown since it was found', async () => {
  await withMachine(async ({ runImport, deps, events, past }) => {
    writeOnly(past, { 'blog/s.jsonl': claudeTurns(1) });
    vi.spyOn(deps, 'flushSpools').mockImplementationOnce(() => {
      appendFileSync(
        join(past, 'blog/s.jsonl'),
        `${claudeLine('user', 'p', { content: 'Go' })}{"ty`,
      );
      return Promise.resolve();
    });
    expect(await runImport()).toMatchObject({ leftOut: [] });
    expect((await events()).map(({ type }) => type)).not.toContain('run.cancelled');
  });
});
