// `aep collector` is the kit's collector, and neither it nor the monitor passes for the other.
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';

import { hasCollectorEvents } from '@aepkit/history/storage/data-folder';
import { tempDir } from '@aepkit/testkit';
import { writeFiles } from '@aepkit/testkit/commands';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';

import { type Aep, aepIn, DATA, SETTINGS } from '../support.js';

async function startServer(user: Aep, name: string, env?: Record<string, string>) {
  const process = user.start([name, '--port', '0', '--log-level', 'warn'], env);
  const [, url = '', port = ''] = await process.output(/ready at ([^,]+:(\d+)),/);
  return { url, port, process };
}

const home = await tempDir();
const aep = aepIn(home.path);
await writeFiles(home, { [SETTINGS]: 'autostart = true\nlocal-read = "full"' });
const collector = await startServer(aep, 'collector', { AEP_CAPTURE: 'full' });
afterAll(async () => {
  await collector.process.stop();
  await home.remove();
});

describe('aep collector', () => {
  it("says where Events go, and that it doesn't read the monitor's settings", async () => {
    expect(collector.process.stderr().split('\n')).toEqual([
      expect.stringContaining(`warning: ${home.file(SETTINGS)} sets local-read, but`),
      `collector ready at ${collector.url}, keeping all Events in ${home.file(DATA, 'events')}`,
      '',
    ]);
    expect((await fetch(`${collector.url}/stream?live=0`)).status).toBe(403);
  });

  it("writes none of the monitor's files", async () => {
    const names = await readdir(home.file(DATA));
    expect(names.filter((name) => /history|hook/.test(name))).toEqual([]);
  });

  it('is found by the protocol commands', async () => {
    await aep.call(['emit', '--type', 'progress.status', '--session', 'hello']);
    const { stdout } = await aep.call(['tail', '--no-follow']);
    expect(stdout).toContain('hello progress.status');

    const checked = await aep.call(['conformance', '--only', 'discovery', '--json']);
    expect(JSON.parse(checked.stdout)).toMatchObject({ url: `${collector.url}/`, passed: 1 });
    expect(checked.stderr).not.toContain('aep history delete');
  });

  it.each([
    ...[
      'status',
      'sessions',
      'search word',
      'usage',
      'open',
      'access pair',
      'access move a b',
      'agents list',
    ],
    ...['history export', 'history prune', 'history backup file', 'history repair'],
    ...['setup', 'monitor start', 'monitor stop', 'monitor flush', 'monitor autostart on'],
  ])('makes aep %s say that it needs the monitor', async (line) => {
    const { code, stdout, stderr } = await aep.call(line.split(' '));
    expect([code, stdout + stderr]).toEqual([
      1,
      expect.stringMatching(/takes the monitor|a collector is using/),
    ]);
  });

  it.each([
    ['open', 1],
    ['sessions', 1],
    ['doctor', 0],
  ])('makes aep %s say how to see its Events, and exit with %i', async (name, exitCode) => {
    const { code, stdout, stderr } = await aep.call([name]);
    expect(stdout + stderr).toMatch(new RegExp(`run: aep monitor .* --upstream ${collector.url}`));
    expect(code).toBe(exitCode);
  });

  it.each([
    ['in the data folder', {}],
    ['on the port', { AEP_DATA: home.file('other'), AEP_PORT: collector.port, AEP_STORE: 'x' }],
    ['at AEP_URL', { AEP_DATA: home.file('other'), AEP_URL: collector.url }],
  ])('is healthy to aep doctor, which finds it %s', async (_, env) => {
    const { code, stdout } = await aep.call(['doctor'], { env });
    expect([code, stdout]).toEqual([0, expect.stringMatching(/^ok +collector +ready at/m)]);
  });

  it('is a problem to aep doctor if it refuses AEP_TOKEN', async () => {
    const env = { AEP_DATA: home.file('other'), AEP_URL: collector.url, AEP_TOKEN: 'x'.repeat(32) };
    const { code, stdout } = await aep.call(['doctor'], { env });
    expect([code, stdout]).toEqual([1, expect.stringMatching(/^problem +collector/m)]);
  });

  it('lists its limits and --upstream in its help', async () => {
    const { stdout } = await aep.call(['collector', '--help']);
    expect(stdout).toMatch(/--store-days[^]*--store-mb/);
    expect(stdout).toContain('--upstream <urls>');
  });

  it.each(['start', 'stop --data here', 'status', 'autostart on', 'flush'])(
    'leaves %s to the monitor',
    async (words) => {
      const { code, stderr } = await aep.call(['collector', ...words.split(' ')]);
      expect([code, stderr]).toEqual([2, expect.stringContaining(`run: aep monitor ${words}\n`)]);
    },
  );

  it('has tokens to list, but no browsers', async () => {
    const { code, stderr } = await aep.call(['access', 'list']);
    expect([code, stderr]).toEqual([0, expect.not.stringContaining('Browsers')]);
  });

  it("isn't taken for a running or outdated monitor", async () => {
    const { code, stderr } = await aep.run(['monitor', '--port', collector.port]);
    expect([code, stderr]).toEqual([1, expect.stringContaining('a collector is using')]);
    expect((await fetch(`${collector.url}/healthz`)).status).toBe(200);
  });
});

it("on one data folder, each server keeps its own Events and points to the other's", async () => {
  await using other = await tempDir();
  const user = aepIn(other.path);
  async function start(name: string) {
    const server = await startServer(user, name, { AEP_LOCAL_READ: 'metadata' });
    onTestFinished(async () => void (await server.process.stop('SIGKILL')));
    return server;
  }
  const status = async () => (await user.call(['monitor', 'status'])).stderr;
  const emit = (session: string) =>
    user.call(['emit', '--type', 'progress.status', '--session', session]);
  async function readSessions(url: string) {
    const response = await fetch(`${url}/stream?from=all&live=0`);
    return (await response.text()).match(/(?<="session":")\w+/g);
  }

  const crashed = await start('monitor');
  expect(crashed.process.stderr()).toMatch(/^monitor ready at/);
  await emit('watched');
  await crashed.process.stop('SIGKILL');

  const successor = await start('collector');
  expect(successor.process.stderr()).toContain('run: aep monitor --data');
  expect(await status()).toMatch(new RegExp(`isn't running: a collector .* at ${successor.url}`));
  expect(hasCollectorEvents(other.file(DATA))).toBe(false);
  await emit('collected');

  const monitor = await start('monitor');
  expect(monitor.process.stderr()).toContain('run: aep collector --data');
  expect(await status()).toContain(`running at ${monitor.url}\n`);
  expect(await readSessions(monitor.url)).toEqual(['watched']);
  expect(await readSessions(successor.url)).toEqual(['collected']);
  await Promise.all([successor, monitor].map(({ process }) => process.stop()));
});

const STORE = 'store = "events"';

it.concurrent.for<[line: string, error: RegExp, env?: Record<string, string>, file?: string]>([
  ['--store events', /--store must be unset.*run: aep collector --store/],
  ['', /AEP_STORE must be unset/, { AEP_STORE: 'events' }],
  ['', /store in .*config\.toml:1 must be unset/, {}, STORE],
  ['setup', /store in .* must be unset/, {}, STORE],
  ['monitor --store-days 3', /--store-days must be unset/],
  ['collector --capture full', /--capture must be unset.*run: aep monitor/],
  [
    'collector',
    /autostart in .*:1 must be unset.*run: aep monitor/,
    { AEP_CONFIG: SETTINGS },
    'autostart = true',
  ],
  ['collector', /sets store, but .* --config/, {}, STORE],
  ['relay --store events', /--store must be unset.*aep collector/],
  ['relay', /AEP_STORE must be unset.*aep collector/, { AEP_STORE: 'events' }],
])('aep %s is refused with %s, and creates nothing', async ([line, error, env, file]) => {
  await using other = await tempDir();
  await writeFiles(other, { [SETTINGS]: file ?? '' });
  const { exit } = aepIn(other.path).start(line.split(' ').filter(Boolean), env, other.path);
  const { code, stderr } = await exit;
  expect([code, stderr]).toEqual([2, expect.stringMatching(error)]);
  expect(await readdir(other.path)).toEqual([SETTINGS.split(/[\\/]/)[0]]);
});

it("an agent's collector gets neither the user's data folder nor their settings", async () => {
  await using other = await tempDir();
  await writeFiles(other, { [SETTINGS]: 'local-read = "full"', 'shop/.git/HEAD': '' });
  const args = ['collector', '--store', 'events'];
  const scratch = aepIn(other.path).start(args, { CLAUDECODE: '1' }, other.file('shop'));
  onTestFinished(async () => void (await scratch.stop()));
  const [, url, place] = await scratch.output(/ready at ([^,]+), .* in (.+)[^]*To stop it/);
  expect((await fetch(`${url}/stream?live=0`)).status).toBe(403);
  expect(place).toContain('scratch');
  expect(existsSync(other.file('shop/events/owner-token'))).toBe(true);
  // On a Mac, the settings are in the data folder.
  const written = await readdir(other.file(DATA)).catch(() => []);
  expect(written.filter((name) => name !== 'config.toml')).toEqual([]);
  await scratch.stop();
});

it.each(['--data aep', '--data aep --store aep/events', '--store events --data events/aep'])(
  'an agent can keep one folder inside the other: %s',
  async (flags) => {
    await using other = await tempDir();
    await writeFiles(other, { 'shop/.git/HEAD': '' });
    const args = ['collector', ...flags.split(' ')];
    const scratch = aepIn(other.path).start(args, { CLAUDECODE: '1' }, other.file('shop'));
    const [, place] = await scratch.output(/ready at .* in (.+)\n/).finally(() => scratch.stop());
    expect(place).toContain('scratch');
  },
);
