// `npm run pack:kit`, followed by First steps, as a newcomer with Node 20 would run them.
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { launch, tempDir } from '@aepkit/testkit';
import { REAL_HOME_ENV } from '@aepkit/testkit/home';
import { findInstalledNames } from '@aepkit/testkit/markdown';
import { needs } from '@aepkit/testkit/system';
import { expect, inject, it, onTestFinished } from 'vitest';

import { command, retry, succeed } from '../src/command.js';
import { readManifest, ROOT } from '../src/workspace.js';

const node = inject('nodes')[0]?.path ?? process.execPath;
const SCRIPT = join(ROOT, 'tools/scripts/pack-kit.mjs');
const PAGE = readFileSync(join(ROOT, 'docs/kit/first-steps.md'), 'utf8');
/** Our own scripts set these. Offline, `npm ci` may not know the release that was just locked. */
const USER_ENV = {
  ...REAL_HOME_ENV,
  npm_config_prefer_offline: undefined,
  npm_config_loglevel: undefined,
};

it.each([
  ['npm install', 'npm ci'],
  ['pnpm add', 'pnpm install --frozen-lockfile'],
])(
  'First steps runs after the printed %s, even if the project has moved',
  { timeout: 360_000 },
  async (install, reinstall) => {
    needs('sh');
    await using dir = await tempDir();
    const [before, cwd] = [dir.file('my app'), dir.file('deployed')];
    const shell = (line: string, folder: string) =>
      retry(() => succeed('sh', ['-c', line], { cwd: folder, env: USER_ENV }));
    mkdirSync(before);
    writeFileSync(join(before, 'package.json'), '{}');
    const printed = await succeed(node, [SCRIPT, ...findInstalledNames(PAGE)], {
      cwd: ROOT,
      env: { ...REAL_HOME_ENV, INIT_CWD: before },
    });
    await shell(
      printed.split('\n').find((line) => line.includes(install))!,
      before,
    );
    rmSync(join(before, 'node_modules'), { recursive: true });
    renameSync(before, cwd);
    await shell(reinstall, cwd);
    expect(readManifest(join(cwd, 'node_modules/@aepkit/client'))).toHaveProperty('typesVersions');

    const [server, agent, watch] = PAGE.match(/(?<=^```js\n)[^]*?(?=^```$)/gm)!;
    const env = { AEP_TOKEN: 'a-token-for-first-steps', PORT: '0', AEP_URL: '' };
    const run = (input = '') => launch(node, { args: ['--input-type=module'], cwd, env, input });
    const serving = run(server);
    onTestFinished(async () => void (await serving.stop()));
    [env.AEP_URL] = await serving.output(/http.*(?=\n)/);
    expect(await run(agent).exit).toMatchObject({ code: 0, stderr: '' });
    expect((await run(watch).exit).stdout).toContain('Version 7 is live');
  },
);

it('an unknown package is named', async () => {
  expect(await command(node, [SCRIPT, 'sever'], { cwd: ROOT })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('no package @aepkit/sever'),
  });
});
