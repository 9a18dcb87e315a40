import { execFileSync } from 'node:child_process';
import { mkdir, rm, symlink, truncate, writeFile } from 'node:fs/promises';

import { reservePort, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { SILENT, storedEvents } from '../hook-support.js';
import { type Aep, aepIn } from '../support.js';

needs('sh');

type Variables = Readonly<Record<string, string>>;

async function startMonitor(aep: Aep, env: Variables) {
  const process = aep.start(['monitor', '--local-read=metadata'], env);
  const [, url = ''] = await process.output(/ready at (http:\/\/[^:]+:\d+)/);
  return { process, url };
}

/** Sends the start of a tool call through the hook command. */
async function hook(aep: Aep, id: string, env: Variables): Promise<void> {
  const call = { session_id: 's', hook_event_name: 'PreToolUse', tool_name: id, tool_input: {} };
  const input = JSON.stringify(call);
  expect(await aep.run(['hook', 'claude-code'], { input, env })).toMatchObject(SILENT);
}

/** Waits until the monitor has exactly these calls, in this order. */
async function expectCalls(url: string, ids: readonly string[]): Promise<void> {
  const stored = async () => (await storedEvents(url, 's')).map(({ subject }) => subject);
  await expect.poll(stored, { timeout: 30_000 }).toEqual(ids);
}

describe('nothing is lost in silence', { timeout: 120_000 }, () => {
  it('a monitor whose history was removed says so, and hook calls arrive after its restart', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    await mkdir(home.file('Dropbox/aepkit'), { recursive: true, mode: 0o700 });
    await symlink(home.file('Dropbox/aepkit'), home.file('data'));
    const env = { AEP_PORT: String(await reservePort()), AEP_DATA: home.file('data'), PATH: '' };
    const first = await startMonitor(aep, env);
    for (const suffix of ['', '-wal', '-shm']) {
      await rm(home.file(`data/history.sqlite${suffix}`));
    }

    await hook(aep, 'a', env);
    const ready = await fetch(`${first.url}/readyz`);
    expect([ready.status, await ready.text()]).toEqual([503, expect.stringContaining('replaced')]);
    const { stdout } = await aep.run(['doctor'], { env });
    expect(stdout).toContain('replaced or removed while it was open');
    expect(stdout).toContain('Dropbox syncs');
    expect((await aep.run(['monitor', 'stop'], { env })).code).toBe(0);
    expect((await first.process.exit).stderr).toContain('replaced or removed');

    const second = await startMonitor(aep, env);
    await expectCalls(second.url, ['a']);
    await second.process.stop();
  });

  it('hook calls survive a full disk while the reserve lasts, and the others are counted', async (context) => {
    await using home = await tempDir();
    const disk = home.file('disk');
    await mkdir(disk);
    try {
      execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=16m', 'tmpfs', disk], {
        stdio: 'ignore',
      });
    } catch {
      context.skip('needs the right to mount a small tmpfs');
    }
    using _mount = { [Symbol.dispose]: () => void execFileSync('umount', ['--lazy', disk]) };
    const fillDisk = (name: string) =>
      expect(writeFile(`${disk}/${name}`, Buffer.alloc(17 << 20))).rejects.toThrow('ENOSPC');
    const aep = aepIn(home.path);
    const port = String(await reservePort());
    const env = { AEP_PORT: port, AEP_DATA: `${disk}/data`, AEP_MIN_FREE_MB: '0' };
    const { process, url } = await startMonitor(aep, env);

    await fillDisk('first');
    await hook(aep, 'a', env);
    // As if a thousand more calls had come.
    await truncate(`${disk}/data/hook/spool/reserve`);
    await fillDisk('second');
    await hook(aep, 'lost', env);
    const status = async () => (await aep.call(['status'], { env })).stdout;
    await expect.poll(status, { timeout: 30_000 }).toContain('Lost 1 hook call');

    await rm(`${disk}/first`);
    await hook(aep, 'b', env);
    await expectCalls(url, ['a', 'b']);
    await process.stop();
  });

  it('hook calls that waited arrive in order, whichever spool folders hook and monitor are given', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    const port = String(await reservePort());
    const ofHook = { AEP_SPOOL: home.file('of-hook') };
    const withUrl = { ...ofHook, AEP_URL: `http://127.0.0.1:${port}` };
    await hook(aep, 'a', ofHook);
    await hook(aep, 'b', withUrl);
    const { process, url } = await startMonitor(aep, { AEP_PORT: port, AEP_SPOOL: 'off' });
    await expectCalls(url, ['a']);
    await hook(aep, 'c', { ...withUrl, AEP_HOOK_TIMEOUT_MS: '20000' });
    await expectCalls(url, ['a', 'b', 'c']);
    await process.stop();
  });

  it('a hook call that its spool cannot take is counted', async () => {
    await using home = await tempDir();
    const aep = aepIn(home.path);
    await mkdir(home.file('data/hook'), { recursive: true });
    await writeFile(home.file('data/hook/spool'), '');
    const env = { AEP_DATA: home.file('data') };
    await hook(aep, 'a', env);
    const { stdout } = await aep.call(['agents', 'list', '--json'], { env });
    expect(JSON.parse(stdout)).toMatchObject({
      lost: { count: 1, reason: expect.stringContaining('is not a folder') as string },
    });
  });
});
