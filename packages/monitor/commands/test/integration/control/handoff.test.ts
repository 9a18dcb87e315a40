// The start itself is covered by `continue-from-a-terminal` in tools/e2e.
import { mkdirSync, writeFileSync } from 'node:fs';

import { fetchAsHook } from '@aepkit/agents/hook-client/testing';
import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { afterAll, beforeEach, expect, it } from 'vitest';

import { aepIn, startMonitor } from '../../support.js';

const ARROW_UP = '\u001b[A';

const home = await tempDir();
for (const folder of ['bin', 'shop']) mkdirSync(home.file(folder));
writeFileSync(home.file('bin/codex'), '#!/bin/sh', { mode: 0o700 });
const aep = aepIn(home.path, { PATH: home.file('bin') });
const monitor = await startMonitor(aep, { capture: 'redacted' });
afterAll(() => monitor.close().then(home.remove));
beforeEach(() => needs('sh'));

async function report(session: string, ...hooks: string[]): Promise<void> {
  for (const name of hooks) {
    const call = { session_id: session, hook_event_name: name, cwd: home.file('shop') };
    const body = JSON.stringify({ ...call, prompt: 'Fix the cart' });
    await fetchAsHook(`${monitor.url}/hooks/claude-code`, { body, home: home.path });
  }
}
await report('idle', 'SessionStart', 'UserPromptSubmit', 'Stop');
await report('busy', 'SessionStart', 'UserPromptSubmit');

it('resume --in --print prints only the handoff', async () => {
  expect(await aep.run(['resume', '1', '--in', 'codex', '--print'])).toEqual({
    code: 0,
    stdout: expect.stringMatching(/^You're taking over from Claude Code[^]*> Fix the cart\n$/),
    stderr: '',
  });
});

it('resume --in shows the handoff, and a bare Enter sends nothing', async () => {
  const running = aep.start(['resume', '1', '--in', 'codex'], { terminal: true });
  await running.output(
    /> Fix the cart[^]*Codex starts in ~\/shop[^]*Send this to Codex and its model provider/,
  );
  running.stdin.write('\r');
  expect(await running.exit).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('Nothing was sent'),
  });
});

it.for([
  [['1', '--in', 'codex'], false, 'needs a terminal'],
  [['1', '--in', 'sh'], true, "can't start sh"],
  [['2', '--in', 'codex'], true, 'is still working'],
] as const)('resume %j starts nothing, and says why', async ([args, terminal, message]) => {
  const { code, stderr } = await aep.run(['resume', ...args], { terminal });
  expect([code > 0, stderr]).toEqual([true, expect.stringContaining(message)]);
});

it.for([
  ['echo Be careful >>', /Be careful[^]*Send this/],
  ['false', /Edit it first[^]*> Fix the cart[^]*Send this/],
] as const)(
  'resume --in shows the handoff again after the editor "%s"',
  async ([VISUAL, shown]) => {
    const running = aep.start(['resume', '1', '--in', 'codex'], {
      terminal: true,
      env: { VISUAL },
    });
    await running.output(/Edit it first/);
    running.stdin.write(`${ARROW_UP}\r`);
    await running.output(shown);
    running.stdin.write('\r');
    expect((await running.exit).stderr.includes('The editor failed')).toBe(VISUAL === 'false');
  },
);
