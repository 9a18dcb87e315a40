import { readFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { fakeTailscale, TAILNET_HOST } from '@aepkit/testkit/phone';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { aepIn, startMonitor } from '../support.js';

it(
  'aep access pair --phone lets Tailscale serve the page if it is installed, and uninstall takes that back',
  { timeout: 120_000 },
  async () => {
    needs('the programs of Linux');
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const env = { PATH: home.file('bin') };
    const monitor = await startMonitor(aep, [], env);
    try {
      expect((await aep.run(['access', 'pair', '--phone'])).stderr).toContain('Install Tailscale');
      const tailscale = fakeTailscale(home.file('bin'));
      const { stdout } = await aep.run(['access', 'pair', '--phone']);
      expect(stdout).toMatch(new RegExp(`^https://${TAILNET_HOST}/\\S*#code=`));
      expect(tailscale.findTarget()).toBe(monitor.url);

      await aep.run(['uninstall', '--yes'], { env });
      expect(tailscale.findTarget()).toBeUndefined();
      expect(await readFile(home.file('.config/aepkit/config.toml'), 'utf8')).toBe('');
    } finally {
      await monitor.process.stop();
    }
  },
);
