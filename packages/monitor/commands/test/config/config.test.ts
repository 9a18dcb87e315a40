import { writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { aepIn } from '../support.js';

describe('config', () => {
  it('config check shows settings with their origin, and hides the token', async () => {
    await using home = await tempDir();
    await writeFile(home.file('c.toml'), 'port = 9000\n');
    const { code, stdout } = await aepIn(home.path).run(
      ['config', 'check', '--config', home.file('c.toml')],
      { env: { AEP_TOKEN: 'hunter2hunter2hunter2' } },
    );
    expect(code).toBe(0);
    expect(stdout).toContain('port = 9000 (file)');
    expect(stdout).toContain('token = (set) (environment)');
    expect(stdout).not.toContain('hunter2');
  });

  it('config check shows the default folders, and ignores variables of other commands', async () => {
    await using home = await tempDir();
    const env = {
      AEP_HOOK_DEBUG: '1',
      AEP_HOOK_TIMEOUT_MS: '9',
      AEP_STATE: '/s',
      AEP_URL: 'http://x',
    };
    const { code, stdout } = await aepIn(home.path).run(['config', 'check'], { env });
    expect([code, stdout]).toEqual([0, expect.stringMatching(/^data = ".*aepkit" \(default\)$/m)]);
    expect(stdout).toMatch(/^spool = ".*aepkit.*spool" \(default\)$/m);
    for (const spool of ['off', '/elsewhere']) {
      expect(
        (await aepIn(home.path).run(['config', 'check'], { env: { AEP_SPOOL: spool } })).stdout,
      ).toContain(`\nspool = "${spool}" (environment)\n`);
    }
  });

  it('config check rejects a misspelt key in the file, and warns about a misspelt variable', async () => {
    await using home = await tempDir();
    await writeFile(home.file('c.toml'), 'prot = 9000\n');
    const { code, stderr } = await aepIn(home.path).run([
      'config',
      'check',
      '--config',
      home.file('c.toml'),
    ]);
    expect([code, stderr]).toEqual([2, expect.stringContaining('did you mean port?')]);
    expect(
      await aepIn(home.path).run(['config', 'check'], { env: { AEP_PROT: '9' } }),
    ).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(
        /^settings file: .*\(does not exist\)\naep: warning: AEP_PROT is not a setting; did you mean AEP_PORT\?\n$/,
      ) as string,
    });
  });

  it('config reference prints all settings', async () => {
    await using home = await tempDir();
    expect((await aepIn(home.path).run(['config', 'list'])).stdout).toMatch(
      /^ {2}buffer = \d+ {3}--buffer <n> {3}AEP_BUFFER$/m,
    );
  });
});
