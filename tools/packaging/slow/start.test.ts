// `npm start` builds with esbuild rather than tsc, so no other test runs what it builds.
import { cpSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

import { launchNode, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { ROOT } from '../src/workspace.js';

const NOT_IN_A_CLONE = new Set(['.git', '.turbo', 'dist', 'node_modules', 'wasm']);
const PLUGIN = `export default {
  name: 'greeter',
  setup() {
    console.error('Hello from a plugin');
  },
};`;

it(
  'npm start serves the page from a fresh clone, and prepares nothing the second time (needs signals)',
  { timeout: 600_000 },
  async () => {
    needs('sh');
    await using dir = await tempDir();
    const clone = dir.file('my clone');
    cpSync(ROOT, clone, {
      recursive: true,
      filter: (path) => path === ROOT || !NOT_IN_A_CLONE.has(basename(path)),
    });
    writeFileSync(dir.file('greeter.mjs'), PLUGIN);

    async function start(): Promise<string> {
      const flags = ['--port', '0', '--plugins', dir.file('greeter.mjs')];
      const program = launchNode('apps/cli/scripts/start.mjs', {
        args: [...flags, '--data', dir.file('data')],
        cwd: clone,
        env: { BROWSER: 'none', XDG_CONFIG_HOME: dir.file('config') },
      });
      try {
        const [url] = await program.output(/http:\/\/127\.0\.0\.1:\d+(?=\D)/);
        await program.output(/Hello from a plugin/);
        expect((await fetch(`${url}/assets/main.mjs`)).status).toBe(200);
        return program.stderr();
      } finally {
        await program.stop();
      }
    }

    expect(await start()).toMatch(/Installing dependencies: done[^]*Building aepkit: done/);
    const installed = readdirSync(join(clone, 'node_modules/.pnpm'));
    expect(installed.filter((name) => /^node-(?:bin|darwin|linux)-/.test(name))).toHaveLength(1);
    expect(await start()).not.toMatch(/Installing|Building/);
  },
);
