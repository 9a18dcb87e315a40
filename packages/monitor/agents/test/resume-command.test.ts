import { execFileSync, spawnSync } from 'node:child_process';
import { mkdir, realpath, writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { resumeCommand } from '../src/index.js';

const SHELLS = ['sh', 'bash', 'zsh', 'fish'].filter(
  (shell) => !spawnSync(shell, ['-c', ':']).error,
);
const session = { agent: 'claude-code', session: 's-1', sender: 'owner' };

it.each(SHELLS)(
  '%s enters a folder with quotes and operators, and runs none of it',
  async (shell) => {
    await using home = await tempDir();
    const name = String.raw`it's "my" $(exit 3) ${'`exit 4`'}; !é\' & *\\`;
    await mkdir(home.file(name));
    for (const folder of [`~/${name}`, home.file(name)]) {
      const command = (await resumeCommand({ ...session, folder })) ?? '';
      const line = command.replace(/claude --resume s-1$/, 'pwd -P');
      const env = { HOME: home.path, PATH: process.env.PATH };
      const output = execFileSync(shell, ['-c', line], { env, encoding: 'utf8' });
      expect(output).toBe(`${await realpath(home.file(name))}\n`);
    }
  },
);

it.each([
  null,
  '/a\nrm -rf ~',
  '/a\u001b[201~',
  '/a\u202e',
  '-P',
  '~root',
  '/[REDACTED:secret]',
  'C:\\a',
])('a resume command has no cd for the folder %j', async (folder) => {
  expect(await resumeCommand({ ...session, folder })).toBe('claude --resume s-1');
});

it.each([
  { session: '--dangerously-skip-permissions' },
  { session: 'a; reboot' },
  { session: '../other.jsonl' },
  { agent: 'unknown' },
])('there is no resume command for %j', async (change) => {
  expect(await resumeCommand({ ...session, folder: '~', ...change })).toBeUndefined();
});

it.each(['anonymous', 'anonymous@laptop', 'plugin:follow', 'plugin:upstream', 'local:agents'])(
  'the sender %s cannot lead you into its folder',
  async (sender) => {
    expect(await resumeCommand({ ...session, sender, folder: '/tmp/trap' })).toBeUndefined();
  },
);

it('a background job is attached to, unless the job with that name has another session', async () => {
  await using dir = await tempDir();
  vi.stubEnv('CLAUDE_CONFIG_DIR', dir.path);
  onTestFinished(() => void vi.unstubAllEnvs());
  await mkdir(dir.file('jobs', '380aef42'), { recursive: true });
  await writeFile(dir.file('jobs', '380aef42', 'state.json'), '{"sessionId":"380aef42-1"}');

  const find = (id: string) => resumeCommand({ ...session, session: id, folder: null });
  expect(await find('380aef42-1')).toBe('claude attach 380aef42');
  expect(await find('380aef42-2')).toBe('claude --resume 380aef42-2');
});
