import { appendFileSync, mkdirSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

import type { ImportProgress } from '@aepkit/api';
import { createStateStore } from '@aepkit/endpoint/testing';
import type { History } from '@aepkit/history';
import { HubError } from '@aepkit/hub';
import { describe, expect, it, vi } from 'vitest';

import { Imports } from '../../../src/transcripts/import-job.js';
import { createProgress, ProgressMeter } from '../../../src/transcripts/progress.js';
import type { FileRequest } from '../../../src/transcripts/read-file.js';
import { type Machine, said, untilEnd, withMachine } from '../../transcripts/transcript-support.js';

vi.setConfig({ testTimeout: 60_000 });

const ALL = { from: ['claude-code'] };
const SECRET = 'Zq8xT3vLm29pWk';

interface TurnParts {
  /** Default: one of its own. */
  readonly id?: string;
  readonly output?: string;
  readonly answer?: string;
  readonly members?: object;
}

/** Returns a turn of Claude Code with one call and 20 input tokens. */
function turn(session: string, parts: TurnParts = {}): string {
  const { id = session, output = 'README.md', answer = 'Done.', members } = parts;
  const usage = { input_tokens: 10 };
  const call = { type: 'tool_use', id: `call-${id}`, name: 'Bash', input: { command: 'ls' } };
  const result = { type: 'tool_result', tool_use_id: call.id, content: output };
  const text = { type: 'text', text: answer };
  return [
    { type: 'user', message: { content: 'Look around' } },
    { type: 'assistant', message: { id: `c-${id}`, content: [call], usage } },
    { type: 'user', message: { content: [result] }, toolUseResult: { stdout: output } },
    { type: 'assistant', message: { id, content: [text], stop_reason: 'end_turn', usage } },
  ]
    .map((line, index) => {
      const ids = { sessionId: session, uuid: `${id}-${index}`, requestId: `${id}-${index}` };
      const place = { cwd: '/code/blog', timestamp: `2025-10-02T10:00:0${index}Z` };
      return `${JSON.stringify({ ...line, ...ids, ...place, ...members })}\n`;
    })
    .join('');
}

function subagent(session: string, output?: string): Record<string, string> {
  const members = { isSidechain: true, agentId: '1' };
  const text = turn(session, { id: 'sub', members, ...(output !== undefined && { output }) });
  return { [`${session}/subagents/agent-1`]: text };
}

/** Replaces all transcripts. The first is from yesterday, and each further one two days older. */
function writeDays(past: string, files: Readonly<Record<string, string>>): void {
  rmSync(past, { recursive: true });
  for (const [index, [name, text]] of Object.entries(files).entries()) {
    const path = join(past, 'blog', `${name}.jsonl`);
    const seconds = Date.now() / 1000 - (1 + 2 * index) * 86_400;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    utimesSync(path, seconds, seconds);
  }
}

function sessionsOf(...names: string[]): Record<string, string> {
  return Object.fromEntries(names.map((name) => [name, turn(name)]));
}

/** Returns the files that are read from now on, in order. An outline is in parentheses. */
function watchReadings({ deps }: Machine): () => string[] {
  const { mock } = vi.spyOn(deps.thread, 'call');
  return () =>
    mock.calls.flatMap(([task, _id, request]) => {
      if (task !== 'open') return [];
      const { file, isOutline } = request as FileRequest;
      const name = basename(file.path, '.jsonl');
      return isOutline === true ? `(${name})` : name;
    });
}

/** Imports the first stage, and stops before the second has stored anything. */
async function importOutlines({ imports, deps }: Machine): Promise<void> {
  const { add } = deps.hookIngest;
  const spy = vi.spyOn(deps.hookIngest, 'add').mockImplementation((...batch) => {
    if (imports.progress()?.stage !== 'calls') return add(...batch);
    void imports.stop();
    return Promise.reject(new HubError('closing', 'stopped'));
  });
  imports.start(ALL);
  await untilEnd(imports, 'stopped');
  await imports.stop();
  spy.mockRestore();
}

async function importAll(imports: Imports): Promise<ImportProgress> {
  const progress = imports.start(ALL)!;
  await untilEnd(imports);
  return progress;
}

/** Returns the number of calls by session, or `pending`. */
async function countCalls(history: History): Promise<Record<string, unknown>> {
  await history.caughtUp();
  const sessions = await history.sessions();
  return Object.fromEntries(
    sessions.map(({ session, activity, marks }) => [
      session,
      marks.callsPending ? 'pending' : activity?.calls,
    ]),
  );
}

it('an import reads the latest day whole, then all outlines, then their calls, and a second one nothing', async () => {
  await withMachine(async (machine) => {
    writeDays(machine.past, sessionsOf('a', 'b', 'c'));
    const readings = watchReadings(machine);
    const progress = await importAll(machine.imports);
    expect(readings()).toEqual(['a', '(b)', '(c)', 'b', 'c']);
    const { bytes } = progress;
    expect(progress).toMatchObject({ filesDone: 3, bytesDone: bytes, outlineBytesDone: bytes });
    expect(progress).toMatchObject({ sessions: 3, turns: 3, calls: 3, inputTokens: 60 });

    await importAll(new Imports(createStateStore(machine.data), machine.deps));
    expect(readings()).toHaveLength(5);
  });
});

it('after the first stage, sessions have their tokens and answers, and say that their calls are pending', async () => {
  await withMachine(async (machine) => {
    const { history, imports, past } = machine;
    writeDays(past, { a: turn('a'), b: turn('b', { answer: 'Walrus' }), ...subagent('b') });
    await importOutlines(machine);
    const { bytes, bytesDone, outlineBytesDone } = imports.progress()!;
    expect([bytesDone, outlineBytesDone]).toEqual([turn('a').length, bytes]);
    expect(await countCalls(history)).toEqual({ a: 1, b: 'pending' });
    expect(await history.sessions({ session: 'b' })).toMatchObject([
      { activity: { turns: 1, inputTokens: 40 } },
    ]);
    expect((await history.search({ text: 'walrus' })).hits).toHaveLength(1);
  });
});

it('a subagent without calls does not leave its session pending', async () => {
  await withMachine(async (machine) => {
    const answer = turn('b', { id: 'sub', members: { isSidechain: true, agentId: '1' } })
      .split(/(?<=\n)/)
      .at(-1)!;
    writeDays(machine.past, { ...sessionsOf('a', 'b'), 'b/subagents/agent-1': answer });
    expect(await importAll(machine.imports)).toMatchObject({ inputTokens: 50 });
    expect(await countCalls(machine.history)).toEqual({ a: 1, b: 1 });
  });
});

it('a session that hooks have reported is never pending', async () => {
  await withMachine(async (machine) => {
    writeDays(machine.past, sessionsOf('a', 'b', 'c'));
    await machine.hook({ session_id: 'b', hook_event_name: 'SessionStart' }, Date.UTC(2025, 0));
    await importOutlines(machine);
    expect(await countCalls(machine.history)).toEqual({ a: 1, b: 0, c: 'pending' });
    await importAll(machine.imports);
    expect(await countCalls(machine.history)).toEqual({ a: 1, b: 1, c: 1 });
  });
});

it('a file that grows between the passes keeps all of its tokens', async () => {
  await withMachine(async (machine) => {
    const { imports, deps, past } = machine;
    writeDays(past, sessionsOf('a', 'b', 'c', 'd'));
    const { add } = deps.hookIngest;
    const spy = vi.spyOn(deps.hookIngest, 'add').mockImplementation((...batch) => {
      if (imports.progress()?.stage === 'calls') {
        appendFileSync(join(past, 'blog/d.jsonl'), turn('d', { id: 'more' }));
        spy.mockRestore();
      }
      return add(...batch);
    });
    const [first, second] = [await importAll(imports), await importAll(imports)];
    expect(first.inputTokens + second.inputTokens).toBe(100);
  });
});

describe('a session whose transcript is deleted between the passes', () => {
  it('is no longer pending once the running import reaches it', async () => {
    await withMachine(async (machine) => {
      const { imports, deps, past } = machine;
      writeDays(past, sessionsOf('a', 'b', 'c', 'd'));
      const { add } = deps.hookIngest;
      const spy = vi.spyOn(deps.hookIngest, 'add').mockImplementation((...batch) => {
        if (imports.progress()?.stage === 'calls') {
          rmSync(join(past, 'blog/d.jsonl'));
          spy.mockRestore();
        }
        return add(...batch);
      });
      expect((await importAll(imports)).leftOut).toMatchObject([{ reason: 'unreadable' }]);
      expect(await countCalls(machine.history)).toEqual({ a: 1, b: 1, c: 1, d: 0 });
    });
  });

  it('is no longer pending after a restart, and gets its calls if the file comes back', async () => {
    await withMachine(async (machine) => {
      const { history, past } = machine;
      writeDays(past, { ...sessionsOf('a', 'b', 'c'), ...subagent('c') });
      await importOutlines(machine);
      renameSync(join(past, 'blog/b.jsonl'), join(past, 'b'));
      rmSync(join(past, 'blog/c.jsonl'));
      const imports = new Imports(createStateStore(machine.data), machine.deps);
      await imports.prioritize('b');
      // The subagent's calls can still be read.
      expect(await countCalls(history)).toEqual({ a: 1, b: 0, c: 'pending' });

      renameSync(join(past, 'b'), join(past, 'blog/b.jsonl'));
      await importAll(imports);
      expect(await countCalls(history)).toEqual({ a: 1, b: 1, c: 1 });
    });
  });

  it('is not mistaken for one that a narrower import does not look for', async () => {
    await withMachine(async (machine) => {
      const { imports, history, past } = machine;
      writeDays(past, sessionsOf('a', 'b'));
      await importOutlines(machine);
      for (const query of [{ from: ['codex'] }, { ...ALL, since: Date.now() }]) {
        imports.start(query);
        await untilEnd(imports);
      }
      expect(await countCalls(history)).toEqual({ a: 1, b: 'pending' });
    });
  });
});

describe('a session that someone opens', () => {
  it('gets its calls, and those of its subagents, before the other outlines are stored', async () => {
    await withMachine(async (machine) => {
      const { imports, history, past } = machine;
      writeDays(past, { ...sessionsOf('a', 'b', 'c'), ...subagent('c'), ...sessionsOf('d', 'e') });
      const readings = watchReadings(machine);
      imports.start(ALL);
      await imports.prioritize('c');
      await untilEnd(imports);
      // The thread reads one file ahead.
      const calls = readings().filter((name) => !['(agent-1)', '(d)'].includes(name));
      expect(calls).toEqual(['a', '(b)', '(c)', 'c', 'agent-1', '(e)', 'b', 'd', 'e']);
      expect(await countCalls(history)).toEqual({ a: 1, b: 1, c: 2, d: 1, e: 1 });
    });
  });

  it('gets its calls after the import was stopped and the collector restarted', async () => {
    await withMachine(async (machine) => {
      writeDays(machine.past, { ...sessionsOf('a', 'b', 'c'), ...subagent('c') });
      await importOutlines(machine);
      await new Imports(createStateStore(machine.data), machine.deps).prioritize('c');
      expect(await countCalls(machine.history)).toEqual({ a: 1, b: 'pending', c: 2 });
    });
  });

  it('does not take the calls of a turn that another session has', async () => {
    await withMachine(async (machine) => {
      const copy = turn('c', { id: 'b' }) + turn('c');
      writeDays(machine.past, { ...sessionsOf('a', 'b'), c: copy });
      await importOutlines(machine);
      await machine.imports.prioritize('c');
      expect(await countCalls(machine.history)).toEqual({ a: 1, b: 1, c: 1 });
    });
  });
});

describe.for([
  ['a variable', `DB_PASSWORD=${SECRET}`],
  ['a table', `user,password\nann,abc\nbob,def\nkim,${SECRET}\n`],
  ['a command', `redis-cli -a ${SECRET}`],
] as const)('a secret that a result shows in %s', ([, output]) => {
  const answer = `Sign in with ${SECRET}`;
  const title = { type: 'custom-title', sessionId: 'b', customTitle: `Use ${SECRET}` };

  async function expectNoSecret({ history, events }: Machine): Promise<void> {
    await history.caughtUp();
    const stored = JSON.stringify([await events(), await history.sessions()]);
    expect(stored).toContain('Sign in with [REDACTED:secret]');
    expect(stored).not.toContain(SECRET);
    expect((await history.search({ text: SECRET })).hits).toEqual([]);
  }

  it('is in no answer and no title of an outline', async () => {
    await withMachine(async (machine) => {
      const b = `${turn('b', { output, answer })}${JSON.stringify(title)}\n`;
      writeDays(machine.past, { a: turn('a'), b });
      await importOutlines(machine);
      await expectNoSecret(machine);
      expect(JSON.stringify(await machine.events())).toContain('Use [REDACTED:secret]');
    });
  });

  it('is in no answer of an outline if a subagent has found it', async () => {
    await withMachine(async (machine) => {
      writeDays(machine.past, { a: turn('a'), b: turn('b', { answer }), ...subagent('b', output) });
      await importOutlines(machine);
      await expectNoSecret(machine);
    });
  });

  it('is in no answer that a later import adds', async () => {
    await withMachine(async (machine) => {
      writeDays(machine.past, { b: turn('b', { output }) });
      await importAll(machine.imports);
      appendFileSync(join(machine.past, 'blog/b.jsonl'), turn('b', { id: 'more', answer }));
      await machine.runImport();
      await expectNoSecret(machine);
    });
  });
});

it('a crash before any write loses nothing, doubles nothing, and never shows a turn without its calls as complete', async () => {
  const files = { ...sessionsOf('a', 'b'), ...subagent('b') };
  const run = (crashAt: number) =>
    withMachine(async ({ imports, deps, history, events, past, data }) => {
      writeDays(past, files);
      let writes = 0;
      const crashing =
        <Values extends unknown[], Result>(write: (...values: Values) => Promise<Result>) =>
        (...values: Values): Promise<Result> => {
          writes += 1;
          return writes > crashAt ? Promise.reject(new Error('killed')) : write(...values);
        };
      const { add } = deps.hookIngest;
      const mark = history.mark.bind(history);
      const spies = [
        vi.spyOn(deps.hookIngest, 'add').mockImplementation(crashing(add)),
        vi.spyOn(history, 'mark').mockImplementation(crashing(mark)),
      ];
      imports.start(ALL);
      await untilEnd(imports, crashAt === Infinity ? 'done' : 'failed');
      for (const spy of spies) spy.mockRestore();
      const [b] = await history.sessions({ session: 'b' });
      if (b?.activity?.turns === 1 && !b.marks.callsPending) expect(b.activity.calls).toBe(2);

      // After a kill, the notes about the latest files are missing.
      const folder = crashAt % 2 === 0 ? data : join(data, 'other');
      mkdirSync(folder, { recursive: true });
      await importAll(new Imports(createStateStore(folder), deps));
      expect(await countCalls(history)).toEqual({ a: 1, b: 2 });
      return { writes, events: said(await events()) };
    });

  const whole = await run(Infinity);
  for (let crashAt = 0; crashAt < whole.writes; crashAt += 1) {
    expect((await run(crashAt)).events, `after ${crashAt} writes`).toEqual(whole.events);
  }
});

it('a damaged file costs only its damaged lines, and is named once', async () => {
  await withMachine(async ({ imports, past }) => {
    const damage = (id: string): string => `${turn(id)}\0\0garbage\n${turn(id, { id: `${id}2` })}`;
    writeDays(past, { a: turn('a'), b: damage('b'), c: damage('c') });
    const { damagedFiles, ...progress } = await importAll(imports);
    expect(progress).toMatchObject({
      turns: 5,
      calls: 5,
      leftOut: [{ reason: 'damaged', count: 2 }],
    });
    expect(damagedFiles.map((path) => basename(path!))).toEqual(['b.jsonl', 'c.jsonl']);
  });
});

it('the estimates cover the rest of the first stage, and the rest of both', () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(0);
  const progress = { ...createProgress(), stage: 'outlines' as const };
  const meter = new ProgressMeter(progress);
  meter.plan('outline', 1000, true);
  meter.plan('calls', 1000, false);
  now.mockReturnValue(4000);
  meter.advance('outline', 250, true);
  now.mockRestore();
  expect(progress.outlineRemainingMs).toBe(12_000);
  expect(progress.remainingMs).toBeGreaterThan(12_000 + 16_000);
});
