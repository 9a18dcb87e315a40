import { mkdir, writeFile } from 'node:fs/promises';

import { reservePort, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { quoteWord } from '@aepkit/utils';
import { expect, it } from 'vitest';

import { aepIn, SETTINGS } from '../support.js';

it('monitor and commands share the settings file of the user', { timeout: 60_000 }, async () => {
  needs('sh');
  await using home = await tempDir();
  const aep = aepIn(home.path);
  const port = await reservePort();
  await mkdir(home.file(SETTINGS, '..'), { recursive: true });
  await writeFile(
    home.file(SETTINGS),
    `port = ${port}\ndata = ${JSON.stringify(home.file('history'))}\nlog-level = "error"\n`,
  );
  const monitor = aep.start(['monitor']);
  await monitor.output(new RegExp(`ready at http://127.0.0.1:${port}`));
  expect(await aep.call(['status'])).toMatchObject({ code: 0 });
  // With the data folder it finds the owner token, too.
  expect((await aep.call(['access', 'pair'])).stdout).toMatch(
    new RegExp(`^http://127.0.0.1:${port}/\\S*#code=`),
  );
  expect((await aep.call(['agents', 'connect', 'claude-code', '--dry-run'])).stdout).toContain(
    home.file('history/hook/launch'),
  );
  await monitor.stop();
});

it(
  'a monitor does not start with a broken settings file, and hooks do not mind',
  { timeout: 60_000 },
  async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    await mkdir(home.file(SETTINGS, '..'), { recursive: true });
    await writeFile(home.file(SETTINGS), 'port = 9000\ncapture = metadata\n');
    const { code, stderr } = await aep.run(['monitor']);
    expect([code, stderr]).toEqual([2, expect.stringContaining(`${home.file(SETTINGS)}:2:`)]);
    const call = '{"session_id":"s","hook_event_name":"SessionStart"}';
    expect(await aep.run(['hook', 'claude-code'], { input: call })).toMatchObject({
      code: 0,
      stdout: '',
      stderr: '',
    });
  },
);

it(
  'a monitor whose output is redirected prints no key, but a command that prints one',
  { timeout: 60_000 },
  async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const args = ['monitor', '--data', home.file('my history')];
    const monitor = aep.start([...args, '--port', '0'], { npm_command: 'start' });
    const [advice, AEP_DATA = ''] = await monitor.output(
      /a browser, run: AEP_DATA='(.+)' npx --no-install aep access pair\n/,
    );
    expect((await aep.call(['access', 'pair'], { env: { AEP_DATA } })).stdout).toContain('#code=');
    const second = await aep.run(args, { env: { npm_command: 'start' } });
    expect(second.stderr).toContain(advice);
    await monitor.stop();
    expect(second.stderr + (await monitor.exit).stderr).not.toContain('#code=');
  },
);

it(
  'the command that prints a key names the data folder from the file in AEP_CONFIG',
  { timeout: 60_000 },
  async () => {
    await using home = await tempDir();
    await writeFile(
      home.file('other.toml'),
      `port = 0\ndata = ${JSON.stringify(home.file('history'))}\n`,
    );
    const monitor = aepIn(home.path).start(['monitor'], {
      AEP_CONFIG: home.file('other.toml'),
    });
    const [advice] = await monitor.output(/a browser, run: .*\n/);
    await monitor.stop();
    expect(advice).toContain(`AEP_DATA=${quoteWord(home.file('history'))}`);
  },
);
