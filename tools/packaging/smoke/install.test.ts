// Installs `aep` with npm in each way that the docs describe. Most of them build the workspace.
import { cpSync, existsSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { buildWire, launch } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { beforeAll, describe, expect, inject, it } from 'vitest';

import { command, succeed } from '../src/command.js';
import { tarballPath } from '../src/lab-paths.js';
import { npmEnvironment } from '../src/npm.js';
import { pnpm } from '../src/pnpm.js';
import { ROOT } from '../src/workspace.js';

const TIMEOUT_MS = 900_000;
const folder = join(inject('lab'), 'installs');
const repository = join(folder, 'repository');
const GIT_URL = `git+${pathToFileURL(repository).href}`;
let store: string;

needs('sh');

/** Commits the working tree to a new repository, so that uncommitted changes are tested too. */
async function createRepository(): Promise<void> {
  // In a container, the clone belongs to another user.
  const list = ['-c', 'safe.directory=*', 'ls-files', '-z', '-co', '--exclude-standard'];
  const paths = (await succeed('git', list, { cwd: ROOT })).split('\0');
  for (const path of paths.filter((each) => each !== '' && existsSync(join(ROOT, each)))) {
    cpSync(join(ROOT, path), join(repository, path));
  }
  const commit = 'git -c user.name=Test -c user.email=test@example.com commit -qm Test';
  await succeed('sh', ['-c', `git init -q && git add -Af && ${commit}`], { cwd: repository });
}

/** Creates a user with this major version of Node, or with ours if that doesn't run here. */
function createUser(name: string, major: number) {
  const home = join(folder, `home of ${name}`);
  const bin = join(home, 'node');
  mkdirSync(bin, { recursive: true });
  const node = inject('nodes').find((each) => each.major === major)?.path;
  symlinkSync(node ?? process.execPath, join(bin, 'node'));

  // The workspace's own `aep` and pnpm must not stand in for anything.
  const others = (process.env.PATH ?? '')
    .split(delimiter)
    .filter((path) => !path.includes('node_modules'));
  const env = {
    ...npmEnvironment(home),
    PATH: [bin, join(home, 'global/bin'), ...others].join(delimiter),
    npm_config_prefix: join(home, 'global'),
    npm_config_allow_git: 'all',
    pnpm_config_store_dir: store,
  };
  const options = { cwd: home, env, timeoutMs: TIMEOUT_MS };
  return { home, options, sh: (line: string) => succeed('sh', ['-c', line], options) };
}

type User = ReturnType<typeof createUser>;

async function withServer(user: User, line: string, use: (url: string) => Promise<void>) {
  const variables = Object.entries(user.options.env).map(([name, value]) => `${name}=${value}`);
  const args = ['-i', ...variables, 'sh', '-c', `exec ${line} --port 0`];
  const server = launch('env', { args, cwd: user.home });
  try {
    const [url] = await server.output(/http:\/\/127\.0\.0\.1:\d+(?=\D)/);
    await use(url);
  } finally {
    await server.stop();
  }
}

async function expectWorking(user: User, aep: string): Promise<void> {
  await withServer(user, `${aep} collector --data events --local-read full`, async (url) => {
    const wire = buildWire();
    await user.sh(`echo '${JSON.stringify(wire.event)}' | ${aep} emit --url ${url} -`);
    expect(await user.sh(`${aep} tail --url ${url} --no-follow --json`)).toContain(wire.event.id);
  });
  await withServer(user, `${aep} monitor`, async (url) => {
    expect(await (await fetch(url)).text()).toContain('assets/main.mjs');
    expect((await fetch(`${url}/assets/main.mjs`)).status).toBe(200);
  });
}

beforeAll(async () => {
  store = (await pnpm(['store', 'path'], { cwd: ROOT })).trim();
  await createRepository();
});

describe('aep runs a collector and serves the page', { timeout: TIMEOUT_MS }, () => {
  it('after npm install of the git URL, which adds no other package or program', async () => {
    const user = createUser('project', 22);
    await user.sh(`echo {} > package.json && npm install --omit=dev ${GIT_URL}`);
    await expectWorking(user, 'node_modules/.bin/aep');

    const list = (path: string) =>
      readdirSync(join(user.home, path)).filter((name) => !name.startsWith('.'));
    expect(list('node_modules')).toEqual(['aepkit']);
    expect(list('node_modules/.bin')).toEqual(['aep']);
    expect(list('node_modules/aepkit')).toContain('LICENSE');
    expect(list('node_modules/aepkit/apps/cli/dist')).toContain('licenses.txt');
  });

  it('after npm install -g of the git URL, until the command that aep uninstall names', async () => {
    const user = createUser('global', 26);
    await user.sh(`npm install -g ${GIT_URL}`);
    await expectWorking(user, 'aep');

    const advice = await user.sh('aep uninstall --yes 2>&1');
    await user.sh(/npm uninstall .*/.exec(advice)?.[0] ?? 'false');
    expect(readdirSync(join(user.home, 'global/bin'))).toEqual([]);
  });

  it('after npx of the git URL', async () => {
    const user = createUser('npx', 24);
    // A signal to npx wouldn't reach the servers, so they start without it.
    expect(await user.sh(`npx --yes ${GIT_URL} --version`)).toMatch(/^\d+\.\d+\.\d+/);
    await expectWorking(user, 'cache/_npx/*/node_modules/.bin/aep');
  });

  it('after npm install of the tarball', async () => {
    const user = createUser('tarball', 22);
    const cli = inject('packages').filter(({ name }) => name === '@aepkit/cli');
    const [tarball] = cli.map((each) => tarballPath(inject('lab'), each));
    await user.sh(`echo {} > package.json && npm install '${tarball}'`);
    await expectWorking(user, 'node_modules/.bin/aep');
  });

  it('after npm install in a clone on Node 20, which can be repeated and leaves it clean', async () => {
    const user = createUser('clone', 20);
    await user.sh(`git clone -q '${repository}' clone && cd clone && npm install`);
    expect(await user.sh('cd clone && npm install 2>&1')).not.toMatch(/Installing|Building/);
    expect(await user.sh('git -C clone status --porcelain')).toBe('');
    await expectWorking(user, 'clone/node_modules/.bin/aep');
  });
});

it("an aep that wasn't built says how to build it", async () => {
  const args = ['apps/cli/bin/aep.js', 'help'];
  const { code, stderr } = await command(process.execPath, args, { cwd: repository });
  expect(code).toBe(2);
  expect(stderr).toContain('--ignore-scripts=false');
});
