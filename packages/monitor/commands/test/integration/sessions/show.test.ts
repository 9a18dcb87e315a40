import { tempDir } from '@aepkit/testkit';
import { afterAll, expect, it } from 'vitest';

import { aepIn, postEvents, startMonitor } from '../../support.js';

const home = await tempDir();
const aep = aepIn(home.path);
const monitor = await startMonitor(aep);
afterAll(() => monitor.close().then(home.remove));

function edit(run: string, ...lines: string[]) {
  const tool = { name: 'Edit', call_id: run };
  const result = { structuredPatch: [{ oldStart: 4, newStart: 4, lines }] };
  return [
    { type: 'tool.requested', run, data: { tool, args_redacted: { file_path: 'a.ts' } } },
    { type: 'tool.completed', run, data: { tool, result_redacted: result } },
  ];
}

await postEvents(monitor, [
  { type: 'run.started', run: 'r1', data: { prompt: 'Count the <b>apples</b>' } },
  ...edit('r1', '-1', '+2'),
  { type: 'run.finished', run: 'r1', data: { summary: 'There are **three**.\u001b[2J' } },
  { type: 'run.started', run: 'r2', data: { prompt: 'Count the pears' } },
  ...edit('r2', '-2', '+3\u001b[2J'),
  { type: 'run.finished', run: 'r2', data: {} },
  // The heading shows the latest prompt, whichever turn is selected.
  { type: 'run.started', run: 'r3', data: { prompt: 'Thanks' } },
  {
    type: 'tool.requested',
    run: 'r3',
    data: {
      tool: { name: 'Agent', call_id: 'audit' },
      args_redacted: { description: 'Audit', prompt: 'Inspect the ledger' },
    },
  },
]);

const show = (...flags: string[]) => aep.run(['show', 's1', ...flags]);

it('show renders Markdown in a terminal, and keeps it when piped', async () => {
  const inTerminal = await aep.run(['show', 's1'], { terminal: true });
  expect(inTerminal.stdout).toContain('There are three.\\x1b[2J');
  expect((await show()).stdout).toContain('There are **three**.\\x1b[2J');
});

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

it('show --diff prints the net diff of a session or a turn, safe for a terminal', async () => {
  const head = 'diff --git a/a.ts b/a.ts\n--- a/a.ts\n+++ b/a.ts\n@@ -4,1 +4,1 @@\n';
  expect((await show('--diff')).stdout).toBe(`${head}-1\n+3\\x1b[2J\n`);
  expect((await show('--diff', '--turn', '1')).stdout).toBe(`${head}-1\n+2\n`);
  expect((await show('--diff', '--turn', '3')).stdout).toBe('# No changes recorded.\n');
  expect(JSON.parse((await show('--diff', '--json')).stdout)).toMatchObject({ linesAdded: 1 });
});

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

it('show links the two sessions of a handoff', async () => {
  const handoff = { type: 'x.codex.session.handoff', subject: 's1' };
  await postEvents(monitor, [{ ...handoff, agent: 'codex', session: 'next' }]);
  expect((await show()).stdout).toContain('\nContinued in Codex: aep show 2\n');
  expect((await aep.run(['show', '2'])).stdout).toMatch(/\nContinued from .*: aep show 1\n/);
});

it.each(['text', 'markdown'])(
  "a session without a prompt isn't called unsaved in %s",
  async (format) => {
    await postEvents(monitor, [
      { type: 'session.started', session: format, agent: 'codex', data: {} },
    ]);
    const { code, stdout } = await aep.run(['show', format, '--format', format]);
    expect([code, stdout]).toEqual([0, expect.not.stringContaining("wasn't saved")]);
  },
);

it("show lists a subagent's task only with --calls", async () => {
  expect((await show('--calls')).stdout).toMatch(/Subagent: Audit[^]*Inspect the ledger/);
  expect((await show()).stdout).not.toContain('Inspect the ledger');
});
