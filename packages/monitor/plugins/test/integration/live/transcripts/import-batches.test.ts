import { mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { createStateStore } from '@aepkit/endpoint/internal';
import type { History } from '@aepkit/history';
import { expect, it, vi } from 'vitest';

import { Imports } from '../../../../src/live/transcripts/import-job.js';
import { claude } from '../../../live/transcripts/transcript-lines.js';
import {
  type Machine,
  untilEnd,
  withMachine,
} from '../../../live/transcripts/transcript-support.js';

vi.setConfig({ testTimeout: 60_000 });

/** Enough for three batches. */
const TURNS = 80;

/** Imports one session through a history that has some methods replaced. */
async function importTurns({ past, data, deps }: Machine, methods: Partial<History>) {
  const session = claude();
  const lines = Array.from({ length: TURNS }, (_, turn) => [
    session.user(2 * turn, `Prompt ${turn}`),
    session.answer(2 * turn + 1),
  ]).flat();
  const path = join(past, 'shop', `${session.id}.jsonl`);
  rmSync(past, { recursive: true });
  mkdirSync(join(past, 'shop'), { recursive: true });
  writeFileSync(path, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  utimesSync(path, 1000, 1000);

  const history = { ...deps.history, ...methods };
  const imports = await Imports.open(createStateStore(data), { ...deps, history });
  imports.start({ from: ['claude-code'] });
  await untilEnd(imports);
}

it('all of a finished import is searchable, and it has waited for the index only once', async () => {
  await withMachine(async (machine) => {
    const { history } = machine;
    const caughtUp = vi.fn<History['caughtUp']>((part) => history.caughtUp(part));
    await importTurns(machine, { caughtUp });
    expect((await history.search({ text: `"Prompt ${TURNS - 1}"` })).hits).toHaveLength(1);
    expect(caughtUp.mock.calls.filter(([part = 'search']) => part === 'search')).toHaveLength(1);
  });
});

it('an import reads back none of the Events that it has stored', async () => {
  await withMachine(async (machine) => {
    const { history } = machine;
    let count = 0;
    await importTurns(machine, {
      async *events(query) {
        for await (const stored of history.events(query)) {
          count += 1;
          yield stored;
        }
      },
    });
    expect(await history.rows('turns')).toHaveLength(TURNS);
    expect(count).toBe(0);
  });
});

it.for([1, 2])('a session that is deleted after %i of its batches stays deleted', async (count) => {
  await withMachine(async (machine) => {
    const { history } = machine;
    let batches = 0;
    await importTurns(machine, {
      async caughtUp(part) {
        await history.caughtUp(part);
        batches += 1;
        if (batches !== count) return;
        await history.delete((await history.sessions()).map(({ sessionId }) => sessionId));
      },
    });
    expect(batches).toBeGreaterThan(2);
    expect(await history.sessions()).toEqual([]);
  });
});
