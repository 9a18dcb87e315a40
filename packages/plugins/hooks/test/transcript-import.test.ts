import {
  cpSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

import { findTranscripts } from '@aepkit/agents/transcripts';
import { CAPTURES } from '@aepkit/envelope';
import { checkEmission, StreamValidator, validatePayload } from '@aepkit/taxonomy';
import { beforeAll, describe, expect, it, vi } from 'vitest';

import { importFile } from '../src/transcripts/import-file.js';
import { CLAUDE, CODEX, findRecordings, GEMINI, said, withMachine } from './transcript-support.js';

vi.setConfig({ testTimeout: 60_000 });

describe.for([CLAUDE, CODEX, GEMINI])('$adapter.agent', (agent) => {
  const name = agent.adapter.agent;
  let whole: readonly string[];
  beforeAll(async () => {
    whole = await withMachine(async ({ runImport, events }) => {
      await runImport();
      return said(await events());
    }, agent);
  }, 60_000);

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

  it('transcripts that arrive in reverse order give the same Events', async () => {
    await withMachine(async ({ runImport, events }) => {
      const files = (await findTranscripts(name)).map(({ path }) => ({
        path,
        content: readFileSync(path),
      }));
      for (const { path } of files) rmSync(path);
      for (const { path, content } of files.toSorted((a, b) => (a.path < b.path ? 1 : -1))) {
        writeFileSync(path, content);
        await runImport();
      }
      expect(said(await events())).toEqual(whole);
    }, agent);
  });

  it('transcripts that grow between imports give the same Events as whole ones', async () => {
    await withMachine(async ({ runImport, events, past }) => {
      const files = await findTranscripts(name);
      const parts = 9;
      for (let part = 0; part <= parts; part += 1) {
        cpSync(findRecordings(name), past, { recursive: true });
        for (const { path, bytes } of files) truncateSync(path, Math.floor((bytes * part) / parts));
        await runImport(part < parts);
      }
      expect(said(await events())).toEqual(whole);
    }, agent);
  });
});

/** Returns a line of a Claude Code transcript. */
function claudeLine(type: string, id: string, message: object, members: object = {}): string {
  return `${JSON.stringify({ sessionId: 's', cwd: '/code/blog', ...members, type, uuid: id, requestId: id, timestamp: '2026-10-02T10:00:00Z', message })}\n`;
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

it('warm-up subagents of Claude Code 2.0.65 add tokens to their session, but start no session or turn, and do not stay new', async () => {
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
      sessions: 1,
      turns: 1,
      inputTokens: 20,
      unknownLines: 0,
    });
    expect(await imports.find({ from: ['claude-code'] })).toMatchObject([{ newFiles: 0 }]);
  });
});

it('an import that was stopped in the middle of a file continues with the rest', async () => {
  await withMachine(async ({ runImport, imports, parts, history, past }) => {
    writeOnly(past, { 'blog/s.jsonl': claudeTurns(100) });
    const { add } = parts.hookIngest;
    vi.spyOn(parts.hookIngest, 'add').mockImplementationOnce((...batch) => {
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

it('an import does not keep the file or its lines in memory', async () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const usedBytes = (): number => {
    collectGarbage();
    const { heapUsed, external } = process.memoryUsage();
    return heapUsed + external;
  };
  await withMachine(
    async ({ runImport, parts, past }) => {
      // This also loads the code, which must not count.
      const totals = { ...(await runImport()), turns: 0 };
      writeOnly(past, { 'blog/s.jsonl': claudeTurns(200, 'word '.repeat(40_000)) });
      const [file] = await findTranscripts('claude-code');
      const before = usedBytes();
      let atEnd = Infinity;
      const onRead = (bytes: number): void => {
        if (bytes === file?.bytes) atEnd = usedBytes();
      };
      await importFile(file!, parts, {
        totals,
        signal: new AbortController().signal,
        onRead,
        isWanted: () => true,
      });
      expect(totals.turns).toBe(200);
      // The file has 40 MB. The reader has a buffer of 8 MB.
      expect(atEnd - before).toBeLessThan(20_000_000);
    },
    CLAUDE,
    { ceiling: 'none' },
  );
});
