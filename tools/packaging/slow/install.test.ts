import { cp, mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { launch } from '@aepkit/testkit';
import { hasQuic, reserveUdpPort } from '@aepkit/testkit/quic';
import { skipUnless } from '@aepkit/testkit/system';
import { expect, inject, it, onTestFinished } from 'vitest';

import { command, succeed } from '../src/command.js';
import { installedFolder } from '../src/lab-paths.js';
import { npmEnvironment } from '../src/npm.js';
import { startRegistry } from '../src/registry.js';

const lab = inject('lab');
const packages = inject('packages');

function findInstalled(name: string): string {
  const found = packages.find((each) => each.name === name);
  if (found === undefined) throw new Error(`${name} isn't published`);
  return installedFolder(lab, found);
}

/** Creates a user whose only registry is ours, which has no third-party packages. */
async function createUser(name: string) {
  const registry = await startRegistry(lab, packages);
  onTestFinished(() => registry[Symbol.asyncDispose]());
  const home = join(lab, `home of ${name}`);
  await mkdir(join(home, '.claude'), { recursive: true });
  const env = { ...npmEnvironment(home), npm_config_registry: registry.url };
  const options = { cwd: home, env };

  async function startMonitor(spec: string, ...flags: string[]) {
    const variables = Object.entries(env).map(([key, value]) => `${key}=${value}`);
    const args = ['-i', ...variables, 'npx', '--yes', spec, 'monitor', '--port', '0', ...flags];
    const monitor = launch('env', { args, cwd: home });
    const stop = () => command('npx', ['--yes', spec, 'monitor', 'stop'], options);
    onTestFinished(async () => void (await stop()));
    await monitor.output(/monitor ready/);
    return { log: monitor.stderr(), stop };
  }

  const npx = (...args: string[]) => command('npx', ['--yes', '@aepkit/cli', ...args], options);
  return { home, options, npx, startMonitor };
}

it('npx installs one package of at most 35 MB', { timeout: 120_000 }, async ({ annotate }) => {
  const { home, npx } = await createUser('size');
  expect(await npx('--version')).toMatchObject({ code: 0 });

  const cache = join(home, 'cache/_npx');
  const paths = await readdir(cache, { recursive: true });
  const folders = paths.filter((path) => /node_modules\/(?:@[^/]+\/)?[^.@][^/]*$/.test(path));
  expect(folders).toEqual([expect.stringContaining('@aepkit/cli')]);
  const sizes = await Promise.all(paths.map(async (path) => (await stat(join(cache, path))).size));
  const megabytes = sizes.reduce((sum, size) => sum + size) / 1e6;
  await annotate(`${megabytes.toFixed(1)} MB`);
  expect(megabytes).toBeLessThan(35);
});

it("npx doesn't ask to install again after the first run", { timeout: 120_000 }, async () => {
  const { options, npx } = await createUser('second run');
  await npx('help');
  const second = await command('npx', ['--no', '--', '@aepkit/cli', '--version'], options);
  expect(second).toMatchObject({ code: 0 });
});

it('a plugin with its own copies of our packages loads', { timeout: 120_000 }, async () => {
  const { startMonitor } = await createUser('plugin');
  const plugin = findInstalled('@aepkit/binding-mqtt');
  const { log } = await startMonitor('@aepkit/cli', '--plugins', plugin, '--mqtt-port', '0');

  const [url] = /http:\/\/127\.0\.0\.1:\d+/.exec(log) ?? [];
  const discovery = await fetch(`${url}/.well-known/aep`);
  expect(await discovery.json()).toHaveProperty('endpoints.mqtt');
});

it('an Event travels over QUIC', { timeout: 120_000 }, async () => {
  skipUnless(hasQuic, 'needs npm run build:quic');
  const { npx, startMonitor } = await createUser('QUIC');
  const listen = `weida://127.0.0.1:${await reserveUdpPort()}`;
  const { log } = await startMonitor('@aepkit/cli', '--weida', listen);
  const [address = ''] = /weida:\/\/\S+:\d+/.exec(log) ?? [];

  const [key = ''] = /sha256:\w+/.exec((await npx('weida', 'key', 'key.pem')).stdout) ?? [];
  await npx('access', 'create-token', 'far', '--scope', 'emit', '--key', key);
  const event = ['--type', 'progress.status', '--session', 'over-quic'];
  expect(await npx('emit', ...event, '--url', address, '--key', 'key.pem')).toMatchObject({
    code: 0,
  });
  expect((await npx('tail', '--json', '--no-follow')).stdout).toContain('over-quic');
});

it(
  'a newer version upgrades the installed copy, which can uninstall itself',
  { timeout: 120_000 },
  async () => {
    const { home, options, npx, startMonitor } = await createUser('upgrade');
    expect(await npx('agents', 'connect', 'claude-code')).toMatchObject({ code: 0 });

    const newer = join(home, 'newer');
    await cp(findInstalled('@aepkit/cli'), newer, { recursive: true });
    const manifest = JSON.parse(await readFile(join(newer, 'package.json'), 'utf8')) as object;
    await writeFile(
      join(newer, 'package.json'),
      JSON.stringify({ ...manifest, version: '99.0.0' }),
    );
    const tarball = await succeed('npm', ['pack', '--ignore-scripts', '--silent', newer], options);
    const { stop } = await startMonitor(`file:${join(home, tarball.trim())}`);

    const aep = (...args: string[]) => succeed(join(home, '.local/lib/aepkit/aep'), args, options);
    await expect.poll(() => aep('--version'), { timeout: 30_000 }).toBe('99.0.0\n');
    await stop();
    await aep('uninstall', '--yes', '--delete-data');
    expect(await readdir(home)).not.toContain('.local');
    expect(await readdir(join(home, '.claude'))).toEqual([]);
  },
);
