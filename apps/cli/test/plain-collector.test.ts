// With a store, `aep collector` is the kit's collector.
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { writeFiles } from '@aepkit/testkit/commands';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';

import { aepIn, DATA, SETTINGS, startCollector } from './support.js';

const home = await tempDir();
const aep = aepIn(home.path);
await writeFiles(home, { [SETTINGS]: 'autostart = true' });
const collector = await startCollector(aep, ['--store', home.file('events')]);
afterAll(async () => {
  await collector.process.stop();
  await home.remove();
});

describe('aep collector --store', () => {
  it('says where Events go, that it has no page, and which settings it ignores', () => {
    expect(collector.process.stderr().split('\n')).toEqual([
      `aep: warning: ignoring the monitor's settings in ${home.file(SETTINGS)}: autostart`,
      expect.stringContaining(`newest 512 MB of Events in ${home.file('events')}, with no page`),
      '',
    ]);
  });

  it("writes none of the monitor's files", async () => {
    const names = await readdir(home.file(DATA));
    expect(names.filter((name) => /history|hook/.test(name))).toEqual([]);
  });

  it('is found by the protocol commands', async () => {
    await aep.call(['emit', '--type', 'progress.status', '--session', 'hello']);
    const { stdout } = await aep.call(['tail', '--from-start', '--no-follow', '--no-resume']);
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
    ...['setup', 'doctor', 'collector start', 'collector flush', 'collector autostart on'],
  ])('makes aep %s say that it needs the monitor', async (line) => {
    const { code, stdout, stderr } = await aep.call(line.split(' '));
    expect([code, stdout + stderr]).toEqual([
      1,
      expect.stringMatching(/(takes|without) the monitor/),
    ]);
  });

  it('has tokens to list, but no browsers', async () => {
    const { code, stderr } = await aep.call(['access', 'list']);
    expect([code, stderr]).toEqual([0, expect.not.stringContaining('Browsers')]);
  });

  it("isn't taken for a running or outdated monitor", async () => {
    const { code, stderr } = await aep.run(['collector', '--port', collector.port]);
    expect([code, stderr]).toEqual([1, expect.stringContaining('without the monitor is using')]);
    expect((await fetch(`${collector.url}/healthz`)).status).toBe(200);
  });
});

it('commands find a plain collector after a monitor has crashed, until the next one starts', async () => {
  await using other = await tempDir();
  const user = aepIn(other.path);
  async function start(...args: string[]) {
    const server = await startCollector(user, args);
    onTestFinished(async () => void (await server.process.stop('SIGKILL')));
    return server;
  }
  const status = async () => (await user.call(['collector', 'status'])).stderr;

  await (await start()).process.stop('SIGKILL');
  const plain = await start('--store', other.file('events'));
  expect(await status()).toContain(`running at ${plain.url}, without the monitor`);
  const monitor = await start();
  expect(await status()).toContain(`running at ${monitor.url}\n`);
  expect((await fetch(`${plain.url}/healthz`)).status).toBe(200);
  await Promise.all([plain, monitor].map(({ process }) => process.stop()));
});

const STORE = 'store = "events"';

it.concurrent.for<[line: string, error: RegExp, env?: Record<string, string>, file?: string]>([
  ['--store events', /--store must be unset.*no page, run: aep collector --store/],
  ['', /AEP_STORE must be unset/, { AEP_STORE: 'events' }],
  ['', /store in .*config\.toml:1 must be unset/, {}, STORE],
  ['setup', /store in .* must be unset/, {}, STORE],
  ['collector --store-days 3', /--store-days must be unset/],
  ['collector --store events --capture full', /--capture must be unset.*of the monitor/],
  ['collector --store events', /AEP_HOLD must be unset.*of the monitor/, { AEP_HOLD: '1' }],
  [
    'collector',
    /autostart in .*:2 must be unset.*of the monitor/,
    {},
    `${STORE}\nautostart = true`,
  ],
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

it("an agent's plain collector gets neither the user's data folder nor their settings", async () => {
  await using other = await tempDir();
  await writeFiles(other, { [SETTINGS]: 'local-read = "off"', 'shop/.git/HEAD': '' });
  const args = ['collector', '--store', 'events'];
  const scratch = aepIn(other.path).start(args, { CLAUDECODE: '1' }, other.file('shop'));
  onTestFinished(async () => void (await scratch.stop()));
  const [, url, place] = await scratch.output(/ready at ([^,]+), .* in ([^,]+),[^]*To stop it/);
  expect((await fetch(`${url}/stream?live=0`)).status).toBe(200);
  expect(place).toContain('scratch');
  expect(existsSync(other.file('shop/events/owner-token'))).toBe(true);
  expect(existsSync(other.file(DATA))).toBe(false);
  await scratch.stop();
});

it.each(['--data aep --store aep/events', '--store events --data events/aep'])(
  'an agent can keep one folder inside the other: %s',
  async (flags) => {
    await using other = await tempDir();
    await writeFiles(other, { 'shop/.git/HEAD': '' });
    const args = ['collector', ...flags.split(' ')];
    const scratch = aepIn(other.path).start(args, { CLAUDECODE: '1' }, other.file('shop'));
    const [, place] = await scratch.output(/ready at .* in ([^,]+),/).finally(() => scratch.stop());
    expect(place).toContain('scratch');
  },
);
