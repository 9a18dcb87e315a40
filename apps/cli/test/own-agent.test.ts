// Runs the programs of docs/own-agent.md as they are.
import { spawnSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';

import { launch, type Launched, tempDir } from '@aepkit/testkit';
import { cleanEnv } from '@aepkit/testkit/commands';
import { skipUnless } from '@aepkit/testkit/system';
import { afterAll, expect, it, vi } from 'vitest';

import { aepIn, startCollector } from './support.js';

const PATIENT = { timeout: 60_000, interval: 200 };
const hasPython = spawnSync('python3', ['--version']).status === 0;

const page = await readFile(new URL('../../../docs/own-agent.md', import.meta.url), 'utf8');
const [asking = '', working = '', python = ''] =
  page.match(/(?<=^```(?:js|python)\n)[^]*?(?=^```$)/gm) ?? [];

const home = await tempDir();
const aep = aepIn(home.path);
const collector = await startCollector(aep);
afterAll(async () => {
  await collector.process.stop();
  await home.remove();
});

function run(program: string): Launched {
  return launch(process.execPath, {
    args: ['--input-type=module', '-e', program],
    cwd: import.meta.dirname,
    env: cleanEnv(home.path),
  });
}

/** Waits for an Event of a type. */
function waitFor(type: string): Promise<{ id: string; session: string }> {
  return vi.waitFor(async () => {
    const filter = encodeURIComponent(JSON.stringify({ type }));
    const response = await fetch(`${collector.url}/stream?from=all&live=0&filter=${filter}`);
    const json = /^data: (.*)/m.exec(await response.text())?.[1] ?? '';
    return JSON.parse(json) as { id: string; session: string };
  }, PATIENT);
}

it('the program that asks gets the answer of a person, without a token or an address', async () => {
  const program = run(asking);
  const { id } = await waitFor('attention.requested');
  expect(await aep.call(['inbox', 'answer', id, '--option', 'allow'])).toMatchObject({ code: 0 });
  expect(await program.exit).toMatchObject({ code: 0, stdout: 'Deleting them.\n', stderr: '' });
});

it('the program that works ends its turn and its session after aep stop', async () => {
  // It must not finish first on a busy machine.
  const program = run(working.replace('setTimeout(1000', 'setTimeout(100_000'));
  const { session } = await waitFor('tool.requested');
  expect(await aep.run(['stop', session, '--wait', '60'])).toMatchObject({ code: 0 });
  expect(await program.exit).toMatchObject({ code: 0, stderr: '' });
  expect(await waitFor('run.cancelled')).toMatchObject({ session });
});

it('the Python program prints valid Events (needs python3)', async () => {
  skipUnless(hasPython, 'needs python3');
  const { stdout: input } = await launch('python3', { args: ['-c', python] }).exit;
  expect(await aep.call(['emit', '--strict', '-'], { input })).toMatchObject({ code: 0 });
  expect(await waitFor('run.finished')).toMatchObject({ agent: 'night-shift' });
});
