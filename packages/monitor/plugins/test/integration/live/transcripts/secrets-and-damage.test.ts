import { appendFileSync, mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

import { createStateStore } from '@aepkit/endpoint/internal';
import type { History } from '@aepkit/history';
import type { ImportProgress } from '@aepkit/model/api';
import { describe, expect, it, vi } from 'vitest';

import { Imports } from '../../../../src/live/transcripts/import-job.js';
import {
  type Machine,
  said,
  untilEnd,
  withMachine,
} from '../../../live/transcripts/transcript-support.js';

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

async function importAll(imports: Imports): Promise<ImportProgress> {
  const progress = imports.start(ALL)!;
  await untilEnd(imports);
  return progress;
}

/** Returns the number of calls by session. */
async function countCalls(history: History): Promise<Record<string, unknown>> {
  await history.caughtUp();
  const sessions = await history.sessions();
  return Object.fromEntries(sessions.map(({ session, activity }) => [session, activity?.calls]));
}

describe.for([
  ['a variable', `DB_PASSWORD=${SECRET}`],
  ['a manifest', `stringData:\n  ann: abc\n  bob: def\n  kim: ${SECRET}\n`],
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

  it('is in no answer and no title', async () => {
    await withMachine(async (machine) => {
      const b = `${turn('b', { output, answer })}${JSON.stringify(title)}\n`;
      writeDays(machine.past, { a: turn('a'), b });
      await importAll(machine.imports);
      await expectNoSecret(machine);
      expect(JSON.stringify(await machine.events())).toContain('Use [REDACTED:secret]');
    });
  });

  it('is in no answer if a subagent has found it', async () => {
    await withMachine(async (machine) => {
      writeDays(machine.past, { a: turn('a'), b: turn('b', { answer }), ...subagent('b', output) });
      await importAll(machine.imports);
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

it('a crash before any write loses nothing and doubles nothing', async () => {
  const files = { a: turn('a'), ...subagent('b'), b: turn('b') };
  const run = (crashAt: number) =>
    withMachine(async ({ imports, deps, history, events, past, data }) => {
      writeDays(past, files);
      let writes = 0;
      const add = deps.hookIngest.add.bind(deps.hookIngest);
      const spy = vi.spyOn(deps.hookIngest, 'add').mockImplementation((...batch) => {
        writes += 1;
        return writes > crashAt ? Promise.reject(new Error('killed')) : add(...batch);
      });
      imports.start(ALL);
      await untilEnd(imports, crashAt === Infinity ? 'done' : 'failed');
      spy.mockRestore();

      // After a kill, the notes about the latest files are missing.
      const folder = crashAt % 2 === 0 ? data : join(data, 'other');
      mkdirSync(folder, { recursive: true });
      await importAll(await Imports.open(createStateStore(folder), deps));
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
