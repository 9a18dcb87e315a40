// A terminal can outlive its folder, as after `git worktree remove`.
import { launch, tempDir } from '@aepkit/testkit';
import { cleanEnv, writeFiles } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { bin } from '../support.js';

needs('sh');

it('commands work in a removed folder, or say so before they change anything', async () => {
  await using home = await tempDir();
  await writeFiles(home, { '.claude/settings.json': '{}' });
  const run = async (line: string) => {
    const script = `mkdir ~/gone; cd ~/gone; rmdir ~/gone; exec "$0" "$1" ${line}`;
    const args = ['-c', script, process.execPath, bin];
    const env = cleanEnv(home.path, { PATH: '/usr/bin:/bin' });
    const { code, stdout, stderr } = await launch('/bin/sh', { args, input: '', env }).exit;
    expect(stdout + stderr, line).not.toMatch(/uv_cwd|ENOENT/);
    return { code, text: stdout + stderr };
  };

  expect(await run('agents connect claude-code --project')).toMatchObject({
    code: 2,
    text: expect.stringContaining('the working directory no longer exists'),
  });
  expect(await run('agents connect claude-code')).toMatchObject({ code: 0 });
  for (const line of ['agents list', 'doctor', 'mcp', 'setup']) await run(line);
  for (const line of ['access create-token ci --scope emit', 'config check', 'uninstall --yes']) {
    expect(await run(line)).toMatchObject({ code: 0 });
  }
}, 240_000);
