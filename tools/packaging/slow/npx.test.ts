import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { copyFile, mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';

import { launch } from '@aepkit/testkit';
import { hasChromium, launchBrowser, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { expect, inject, it } from 'vitest';

import { command, succeed } from '../src/command.js';
import { findNpx, NETWORK_CODES, npmEnvironment } from '../src/npm.js';
import { startRegistry } from '../src/registry.js';

const lab = inject('lab');
const home = join(lab, 'home of npx');
const node22 = inject('nodes').find(({ major }) => major === 22)?.path;
const hasScript = process.platform === 'linux' && spawnSync('script', ['-V']).status === 0;

/** Adds a version manager with Node 22, a browser and an agent. Returns the environment. */
async function furnishHome(node: string, registry: string): Promise<NodeJS.ProcessEnv> {
  const bin = join(home, '.nvm/bin');
  await mkdir(bin, { recursive: true });
  await copyFile(node, join(bin, 'node'));
  await symlink(findNpx(), join(bin, 'npx'));
  await mkdir(join(home, '.claude'));
  await writeFile(join(home, '.npmrc'), `@aepkit:registry=${registry}\n`);
  const browser = '#!/bin/sh\necho "$1" > ~/draft && mv ~/draft ~/opened';
  await writeFile(join(bin, 'browser'), browser, { mode: 0o755 });

  const PATH = [bin, '/usr/bin', '/bin'].join(delimiter);
  return { ...npmEnvironment(home), PATH, BROWSER: 'browser', SHELL: '/bin/bash' };
}

it(
  'npx opens the page, and hooks and aep work after its cache and its Node are gone (needs Node 22, script, Chromium)',
  { timeout: 300_000 },
  async ({ skip, annotate }) => {
    skipUnless(node22 !== undefined, 'needs Node 22');
    skipUnless(hasScript, 'needs script. On Debian: apt-get install bsdutils');
    skipUnless(hasChromium, NO_CHROMIUM);
    await using registry = await startRegistry(lab, inject('packages'));
    const env = await furnishHome(node22 ?? '', registry.url);
    await using browser = await launchBrowser();
    const page = await browser.newPage();
    page.setDefaultTimeout(60_000);
    // The monitor that hooks start later reads this, too.
    await mkdir(join(home, '.config/aepkit'), { recursive: true });
    await writeFile(join(home, '.config/aepkit/config.toml'), 'port = 0\n');

    // `script` gives it a terminal, and `env -i` removes the variables of the tests.
    const variables = Object.entries(env).map(([name, value = '']) => `${name}=${value}`);
    const args = ['-i', ...variables, 'script', '-qefc', 'npx --yes @aepkit/cli', '/dev/null'];
    const startedAt = performance.now();
    const terminal = launch('env', { args, cwd: home });
    // As a new terminal would, but without any Node.
    const shell = (line: string) =>
      command('/bin/sh', ['-c', `. ~/.bashrc; ${line}`], {
        cwd: home,
        env: { HOME: home, PATH: '/usr/bin:/bin' },
      });
    try {
      await terminal.output(/monitor is running/).catch((error: unknown) => {
        skip(NETWORK_CODES.test(terminal.stdout()), 'the npm registry did not answer');
        throw error;
      });
      expect(terminal.stdout()).not.toMatch(/warn/i);
      await expect.poll(() => existsSync(join(home, 'opened'))).toBe(true);
      await page.goto(await readFile(join(home, 'opened'), 'utf8'));
      const connect = page.getByRole('button', { name: 'Connect 1 agent' });
      await connect.waitFor();
      await annotate(`npx to page: ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);

      // These would install a login service and send notifications on this machine.
      for (const name of ['Keep aepkit running', 'Notify me']) {
        await page.getByRole('checkbox', { name }).uncheck();
      }
      await page.route('**/api/setup/service', (route) => route.fulfill({ status: 404, json: {} }));
      await connect.click();
      await page.getByRole('link', { name: 'Settings' }).click();
      await page.getByText('Restart Claude Code to finish connecting').waitFor();
      // Connecting alone has made the copy.
      await succeed(join(home, '.local/lib/aepkit/aep'), ['--version'], { cwd: home, env });
      await page.getByRole('link', { name: 'General' }).click();
      await page.getByRole('button', { name: 'Install' }).click();
      await page.getByText('Open a new terminal').waitFor();
      await page.getByRole('switch', { name: 'Keep aepkit running' }).click();
      await page.getByText('Saved').waitFor();

      terminal.child.stdin?.write('\x03');
      await terminal.exit;
      await rm(env.npm_config_cache ?? '', { recursive: true });
      await rm(join(home, '.nvm'), { recursive: true });

      // No monitor runs. So the hook needs Node to store its call, and all of aepkit to start
      // one.
      const settings = JSON.parse(await readFile(join(home, '.claude/settings.json'), 'utf8')) as {
        hooks: { SessionStart: { hooks: { command: string }[] }[] };
      };
      const hook = settings.hooks.SessionStart[0]?.hooks[0]?.command ?? '';
      const call = JSON.stringify({ session_id: 'after-npx', hook_event_name: 'SessionStart' });
      await shell(`echo '${call}' | { ${hook}; }`);
      await expect
        .poll(async () => (await shell('aep sessions --json')).stdout, { timeout: 60_000 })
        .toContain('after-npx');

      expect(await shell('aep uninstall --yes --delete-data')).toMatchObject({ code: 0 });
      expect(['.local', '.bashrc'].filter((name) => existsSync(join(home, name)))).toEqual([]);
    } finally {
      terminal.child.kill('SIGKILL');
      await command(join(home, '.local/lib/aepkit/aep'), ['monitor', 'stop'], {
        cwd: home,
        env,
      }).catch(() => undefined);
    }
  },
);
