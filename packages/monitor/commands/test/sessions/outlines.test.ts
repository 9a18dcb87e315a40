import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';

import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { aepIn, DATA, postEvents, startCollector } from '../support.js';

it(
  'commands say that the calls of an outline are still being read, with and without a collector',
  { timeout: 60_000 },
  async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const first = await startCollector(aep);
    await postEvents(first, [
      { type: 'run.started', data: { trigger: 'user', prompt: 'Fix the prices' } },
      { type: 'run.finished', data: { summary: 'Done' } },
    ]);
    expect((await aep.run(['search', 'prices'])).stderr).not.toContain('still being read');
    await first.close();
    // A real import would be over before the commands could look.
    const database = new DatabaseSync(join(home.path, DATA, 'history.sqlite'));
    database.exec('UPDATE sessions SET calls_pending = 1');
    database.close();

    expect((await aep.run(['show', '1'])).stderr).toContain('still being read');
    expect((await aep.run(['show', '1', '--format', 'markdown'])).stdout).toContain('being read');
    const shown = JSON.parse((await aep.run(['show', '1', '--json'])).stdout) as object;
    expect(shown).toMatchObject({
      session: { callsPending: true, calls: null, changedFiles: null, turn: { calls: null } },
      turns: [{ calls: null, linesAdded: null }],
      items: expect.arrayContaining([expect.objectContaining({ changedFiles: null })]) as object,
      changes: { callsPending: true },
    });

    await using _second = await startCollector(aep);
    expect((await aep.run(['sessions'])).stdout).toContain('reading…');
    expect((await aep.run(['insights'])).stderr).toContain('Tool calls in 1 session are still');
    for (const word of ['prices', 'nothing']) {
      expect((await aep.run(['search', word])).stderr).toContain(
        'Tool calls in 1 session are still',
      );
    }
  },
);
