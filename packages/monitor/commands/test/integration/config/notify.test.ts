import { mkdir, readFile, writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { renderUnicodeCompact } from 'uqr';
import { expect, it } from 'vitest';

import { aepIn, SETTINGS, startMonitor } from '../../support.js';

function notifyWith(code: string): string {
  return `notify-command = ${JSON.stringify([process.execPath, '-e', code])}`;
}

it('aep config test-notification tries the settings as they are now, and aep access pair prints a QR code for a phone', async () => {
  needs('sh');
  await using home = await tempDir();
  const aep = aepIn(home.path);
  await mkdir(home.file(SETTINGS, '..'), { recursive: true });
  const configure = (line: string): Promise<void> =>
    writeFile(home.file(SETTINGS), `public-url = ["http://aep.localhost"]\n${line}\n`);
  await configure('');
  const monitor = await startMonitor(aep);
  const run = (...args: readonly string[]) => aep.run([...args, '--url', monitor.url]);
  try {
    expect(await run('config', 'test-notification')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('notify-desktop = true') as string,
    });
    await configure(notifyWith("fs.writeFileSync('message', fs.readFileSync(0))"));
    expect(await run('config', 'test-notification')).toMatchObject({
      code: 0,
      stdout: 'command: sent\n',
    });
    expect(JSON.parse(await readFile(home.file('message'), 'utf8'))).toMatchObject({
      reason: 'test',
      buttons: [],
    });
    await configure(notifyWith('process.exit(1)'));
    expect(await run('config', 'test-notification')).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('node failed with exit code 1') as string,
    });

    const { stdout, stderr } = await run('access', 'pair', '--phone');
    expect(stdout).toMatch(/^http:\/\/aep\.localhost\/\S*#code=/);
    expect(stderr).toContain(renderUnicodeCompact(stdout.trim(), { border: 3 }));
  } finally {
    await monitor.close();
  }
});
