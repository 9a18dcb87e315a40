// What `aep new` does in a terminal is covered by `aep-new` in tools/e2e.
import { mkdirSync, writeFileSync } from 'node:fs';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished } from 'vitest';

import { aepIn } from '../support.js';

it.for([
  [['--agent', 'sh'], 2, "can't start sh. Choose from claude-code, codex, opencode"],
  [['--agent', 'opencode'], 1, "can't find opencode"],
  [[], 2, 'choose an agent with --agent'],
  [['--agent', 'claude', '!rm -rf .'], 2, 'would treat this as a command'],
  [['--agent', 'codex', 'Fix', 'it'], 2, 'needs a terminal'],
  [['--agent', 'codex', '/init'], 2, 'needs a terminal'],
  [['--agent', 'codex', '--', '!x', '--agent', 'sh'], 2, 'needs a terminal'],
] as const)('aep new %j starts nothing, and says why', async ([args, code, message]) => {
  needs('sh');
  const home = await tempDir();
  onTestFinished(() => home.remove());
  mkdirSync(home.file('bin'));
  for (const name of ['claude', 'codex']) {
    writeFileSync(home.file(`bin/${name}`), '#!/bin/sh', { mode: 0o700 });
  }
  const result = await aepIn(home.path, { PATH: home.file('bin') }).run(['new', ...args]);
  expect(result).toEqual({ code, stdout: '', stderr: expect.stringContaining(message) });
});

it("aep new doesn't ask which agent to start if only one is installed", async () => {
  needs('sh');
  await using home = await tempDir();
  mkdirSync(home.file('bin'));
  writeFileSync(home.file('bin/codex'), '#!/bin/sh', { mode: 0o700 });
  const { stderr } = await aepIn(home.path, { PATH: home.file('bin') }).run(['new']);
  expect(stderr).toContain('starting an agent needs a terminal');
});

it.for(['new', 'new --agent claude'])(
  "aep %s names the agent's program if it won't run it, and says why",
  async (line) => {
    needs('sh');
    await using home = await tempDir();
    const PATH = home.file('shop/node_modules/.bin');
    mkdirSync(PATH, { recursive: true });
    writeFileSync(`${PATH}/claude`, '#!/bin/sh', { mode: 0o700 });
    const { stderr } = await aepIn(home.path, { PATH }).run(line.split(' '));
    expect(stderr).toContain(`won't run ${PATH}/claude, which belongs to an npm project`);
  },
);
