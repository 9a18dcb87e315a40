// `npm start` builds with esbuild rather than tsc, so no other test runs what it builds.
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

import { launchNode, tempDir } from '@aepkit/testkit';
import { hasQuic } from '@aepkit/testkit/quic';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { pnpm } from '../src/pnpm.js';
import { ROOT } from '../src/workspace.js';

const NOT_IN_A_CLONE = new Set(['.git', '.turbo', 'dist', 'node_modules', 'wasm']);
const PLUGIN = `export default {
  name: 'greeter',
  setup() {
    console.error('Hello from a plugin');
  },
};`;

it(
  'npm start serves the page from a fresh clone, prepares nothing the second time, and builds QUIC on demand (needs signals)',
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

    const store = (await pnpm(['store', 'path'], { cwd: ROOT })).trim();
    const cache = { XDG_CACHE_HOME: dir.file('cache') };

    async function start(...more: string[]): Promise<string> {
      const flags = ['--port', '0', '--plugins', dir.file('greeter.mjs')];
      const program = launchNode('apps/cli/scripts/start.mjs', {
        args: [...flags, ...more, '--data', dir.file('data')],
        cwd: clone,
        env: {
          BROWSER: 'none',
          pnpm_config_store_dir: store,
          ...(more.length > 0 && cache),
        },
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
    if (!hasQuic) return;

    writeFileSync(dir.file('quic.toml'), 'weida = ["weida://127.0.0.1:0"]');
    const config = ['--config', dir.file('quic.toml')];
    const check = () =>
      launchNode('apps/cli/bin/aep.js', {
        args: ['config', 'check', ...config],
        cwd: clone,
        env: cache,
      }).exit;
    expect((await check()).stderr).toContain('QUIC is not built');
    // This clone's module fills the cache, so that nothing is compiled again.
    const built = join(ROOT, 'packages/quic/wasm');
    const { sources } = JSON.parse(readFileSync(join(built, 'build.json'), 'utf8'));
    cpSync(built, dir.file(`cache/aepkit/quic/${sources}`), { recursive: true });
    expect((await check()).code, 'an aep without the module picks it up').toBe(0);

    for (const flags of [config, ['--weida', 'weida://127.0.0.1:0']]) {
      rmSync(join(clone, 'apps/cli/wasm'), { recursive: true, force: true });
      expect(await start(...flags)).toMatch(/Building QUIC.*: done/);
    }
  },
);
