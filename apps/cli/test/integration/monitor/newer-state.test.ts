import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { aepIn, DATA, startMonitor } from '../../support.js';

const CONTENT = '{"from":"the future"}';

async function addNewerState(home: string, name: string): Promise<string> {
  const file = join(home, DATA, 'plugin-state', `${name}.v999.json`);
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  await writeFile(file, CONTENT, { mode: 0o600 });
  return file;
}

describe('plugin state from a newer version', { timeout: 120_000 }, () => {
  // The first three are read before any plugin is set up, each in its own way.
  it.each(['token-file-length', 'endpoint-id', 'notices', 'browser-keys'])(
    'the monitor refuses to start on a newer %s, and leaves it untouched',
    async (name) => {
      await using home = await tempDir();
      const file = await addNewerState(home.path, name);
      const { code, stderr } = await aepIn(home.path).run(['monitor', '--port', '0']);
      expect(code).not.toBe(0);
      expect(stderr).toMatch(/^aep: .*Update aepkit.*\n$/);
      expect(stderr).toContain(`${file} was written by a newer version`);
      expect(await readFile(file, 'utf8')).toBe(CONTENT);
      expect(await readdir(dirname(file))).not.toContain(`${name}.json`);
    },
  );

  it('commands that work without a monitor name a newer file, and leave it untouched', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    await (await startMonitor(aep)).process.stop();
    const backup = home.file('backup');
    await aep.run(['history', 'backup', backup]);

    for (const [name, args] of [
      ['notices', ['doctor']],
      ['transcripts', ['history', 'restore', backup]],
      ['tailscale', ['uninstall', '--yes']],
    ] as const) {
      const file = await addNewerState(home.path, name);
      const { code, stdout, stderr } = await aep.run(args, { env: { AEP_PORT: '0' } });
      expect(code).not.toBe(0);
      expect(stdout + stderr).toContain(file);
      expect(await readFile(file, 'utf8')).toBe(CONTENT);
    }
  });
});
