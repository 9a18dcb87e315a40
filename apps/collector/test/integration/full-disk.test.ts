import { spawnSync } from 'node:child_process';
import { mkdir, rm, writeFile } from 'node:fs/promises';

import { buildSession, launch, reservePort, tempDir, watchLogger } from '@aepkit/testkit';
import { skipUnless } from '@aepkit/testkit/system';
import { freeBytes } from '@aepkit/utils/files';
import { expect, it, onTestFinished } from 'vitest';

import { BIN, post, replay, start } from '../support.js';

const PATIENT = { timeout: 60_000 };
const NO_RESERVE = { 'min-free-mb': 0 };

/** Returns the path of a real disk of 8 MiB, and a function that takes all of its free space. */
async function mountDisk() {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  const path = dir.file('disk');
  await mkdir(path);
  const { status } = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=8m,mode=700', 'tmpfs', path]);
  skipUnless(status === 0, 'needs the right to mount a small tmpfs');
  onTestFinished(() => void spawnSync('umount', ['--lazy', path]));
  const fill = () =>
    expect(writeFile(`${path}/ballast`, Buffer.alloc(9 << 20))).rejects.toThrow('ENOSPC');
  return { path, fill };
}

/** About 100 KB. */
const batch = (session: string) => buildSession(10, { session, data: { text: 'x'.repeat(1e4) } });

it('a lower limit frees a disk that a single file has filled, and keeps the newest Events', async () => {
  const { path: data, fill } = await mountDisk();
  const first = await start({ data, ...NO_RESERVE });
  let count = 0;
  while ((await post(first.url, batch(`s${count}`))) === 202) count += 1;
  await first.close();
  await fill();

  const { logger, until } = watchLogger();
  const { url } = await start({ data, 'store-mb': 6, ...NO_RESERVE }, { logger });
  await until(/deleted [\d,]+ old Events/);
  const kept = await replay(url);
  expect(kept.length).toBeGreaterThan(500);
  expect(kept.at(-1)).toContain(`"s${count - 1}"`);
  for (let more = 0; more < count; more++) expect(await post(url, batch(`t${more}`))).toBe(202);
});

it('a collector stops accepting Events at min-free-mb, and a limit makes room again', async () => {
  const { path: data } = await mountDisk();
  const settings = { data, 'min-free-mb': 4 };
  const first = await start(settings);
  let count = 0;
  while ((await post(first.url, batch(`s${count}`))) === 202) {
    count += 1;
    // That measures the disk, as the collector does once a second.
    await first.reload();
  }
  expect(await freeBytes(data)).toBeGreaterThan(3e6);
  expect(await replay(first.url)).toHaveLength(10 * count);
  await first.close();

  const { url } = await start({ ...settings, 'store-mb': 2 });
  expect(await post(url, batch('new'))).toBe(202);
});

it('a collector that also logs to a full disk starts, serves readers, and recovers', async () => {
  const { path: data, fill } = await mountDisk();
  const first = await start({ data, 'store-mb': 5, ...NO_RESERVE });
  await post(first.url, batch('old'));
  await first.close();
  await fill();

  const port = String(await reservePort());
  const url = `http://127.0.0.1:${port}`;
  const collector = launch('sh', {
    args: ['-c', 'exec "$0" "$1" 2>>"$AEP_DATA/log"', process.execPath, BIN],
    env: {
      AEP_DATA: data,
      AEP_PORT: port,
      AEP_STORE_MB: '5',
      AEP_MIN_FREE_MB: '0',
      AEP_LOCAL_READ: 'metadata',
    },
  });
  onTestFinished(async () => void (await collector.stop('SIGKILL')));
  const readiness = async () => (await fetch(`${url}/readyz`)).text();
  await expect.poll(readiness, PATIENT).toContain('the disk is full');
  expect([(await replay(url)).length, await post(url, batch('new'))]).toEqual([10, 503]);
  await rm(`${data}/ballast`);
  expect(await post(url, batch('new'))).toBe(202);
});
