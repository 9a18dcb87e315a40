import { tempDir } from '@aepkit/testkit';
import { afterAll, expect, it } from 'vitest';

import { aepIn, postEvents, startCollector } from '../support.js';

const home = await tempDir();
const aep = aepIn(home.path);
const collector = await startCollector(aep);
afterAll(() => collector.close().then(home.remove));

await postEvents(collector, [
  { type: 'run.started', run: 'r1', data: { prompt: 'Count the <b>apples</b>' } },
  { type: 'run.finished', run: 'r1', data: {} },
  { type: 'run.started', run: 'r2', data: { prompt: 'Count the pears' } },
  { type: 'run.finished', run: 'r2', data: {} },
  // The heading shows the latest prompt, whichever turn is selected.
  { type: 'run.started', run: 'r3', data: { prompt: 'Thanks' } },
]);

const show = (...flags: string[]) => aep.run(['show', 's1', ...flags]);

it('show --format html prints a document with the conversation, escaped and without scripts', async () => {
  const { code, stdout } = await show('--format', 'html');
  expect([code, stdout]).toEqual([
    0,
    expect.stringMatching(/^<!doctype html>[^]*apples[^]*pears[^]*<\/html>\n$/i),
  ]);
  expect(stdout).not.toMatch(/<script|<b>apples/);
});

it('show --format markdown prints the conversation under headings', async () => {
  const { code, stdout } = await show('--format', 'markdown');
  expect([code, stdout]).toEqual([0, expect.stringMatching(/^# [^]*apples[^]*pears/)]);
});

it.each(['text', 'markdown', 'html'])(
  'show --turn leaves the other turns out of %s',
  async (format) => {
    const { stdout } = await show('--format', format, '--turn', '1');
    expect([stdout.includes('apples'), stdout.includes('pears')]).toEqual([true, false]);
  },
);

it('show says how many turns there are if --turn is too large', async () => {
  expect(await show('--turn', '4')).toEqual({
    code: 2,
    stdout: '',
    stderr: 'aep: the session has 3 turns. Leave out --turn to list them\n',
  });
});

it('show rejects --format together with --json', async () => {
  expect(await show('--format', 'html', '--json')).toMatchObject({ code: 2, stdout: '' });
});
