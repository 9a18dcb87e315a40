import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { type CollectorSettings, startCollector } from '@aepkit/collector';
import { stateFolder } from '@aepkit/config/internal/folders';
import { startRelay } from '@aepkit/relay';
import { type TempDir, tempDir } from '@aepkit/testkit';
import { needs, stubHome } from '@aepkit/testkit/system';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';

import { aepIn, DATA } from '../../support.js';

const CREATE = 'create-token ci --scope observe';
const SETTINGS = { port: 0, 'shutdown-ms': 0, 'local-read': 'full' } as const;

let home: TempDir;

beforeEach(async () => {
  home = await tempDir();
  return () => home.remove().then(() => void vi.unstubAllEnvs());
});

const run = (line: string, ...flags: string[]) =>
  aepIn(home.path).run(['access', ...line.split(' '), ...flags]);
const isOpen = async ({ url }: { url: string }) => (await fetch(`${url}/stream?live=0`)).ok;

async function start(settings: CollectorSettings = {}) {
  // Each command resets the environment.
  stubHome(home.path);
  const collector = await startCollector({ ...SETTINGS, data: home.file('other'), ...settings });
  onTestFinished(() => collector.close());
  return collector;
}

/** Returns the only server's key, and a function that writes it back. */
async function readKey() {
  const folder = join(stateFolder(), 'servers');
  const file = join(folder, ...(await readdir(folder)));
  const key = JSON.parse(await readFile(file, 'utf8')) as object;
  return (changes = {}) => writeFile(file, JSON.stringify({ ...key, ...changes }), { mode: 0o600 });
}

it('the default file is refused while the only server uses another, and the advised flag works', async () => {
  const collector = await start();
  const { code, stdout, stderr } = await run(CREATE);
  expect([code, stdout, existsSync(home.file(DATA, 'tokens'))]).toEqual([2, '', false]);
  expect(stderr).toContain(`--data ${home.file('other')}`);
  await run(CREATE, '--data', home.file('other'));
  expect(await isOpen(collector)).toBe(false);
});

it("a token is made before the first start, and isn't revoked in place of a server's own", async () => {
  expect((await run(CREATE)).code).toBe(0);
  await start();
  expect((await run('revoke token ci')).code).toBe(2);
  expect((await run('list tokens')).stdout).toContain('ci');
});

it('the default file is changed if one of several servers uses it, even through a link', async () => {
  needs('file modes');
  await mkdir(home.file(DATA), { recursive: true, mode: 0o700 });
  await symlink(home.file(DATA), home.file('link'));
  const [own, other] = [await start({ data: home.file('link') }), await start()];
  await run(CREATE);
  expect([await isOpen(own), await isOpen(other)]).toEqual([false, true]);
});

it("a data folder is refused if its server has a token file elsewhere, and that file isn't", async () => {
  const file = home.file('list');
  await run('create-token old --scope observe', '--token-file', file);
  const { url } = await start({ 'token-file': file, 'local-read': 'off' });
  expect(await run(CREATE, '--data', home.file('other'))).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(`--token-file ${file}`) as string,
  });
  const token = (await run(CREATE, '--token-file', file)).stdout.trim();
  const headers = { authorization: `Bearer ${token}` };
  expect((await fetch(`${url}/stream?live=0`, { headers })).status).toBe(200);
});

it('a relay without a token file counts as using another', async () => {
  stubHome(home.path);
  await using relay = await startRelay(SETTINGS);
  expect(await run(CREATE)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(relay.url) as string,
  });
});

it.each(['--data', '--token-file'])(
  '%s prepares another server, and the result names the one that stays as it was',
  async (flag) => {
    const { url } = await start();
    for (const line of [CREATE, 'revoke token ci']) {
      const { code, stderr } = await run(line, flag, home.file('next'));
      expect([code, stderr]).toEqual([0, expect.stringContaining(url)]);
      expect(stderr).not.toMatch(/From now on|Revoked/);
    }
  },
);

it("a crashed server's key causes no refusal, even if its process id is in use again", async () => {
  const collector = await start();
  const restoreKey = await readKey();
  await collector.close();
  await restoreKey();
  expect((await run(CREATE)).code).toBe(0);
});

it("a server whose key doesn't name its token file may be using the default one", async () => {
  await start();
  const writeKey = await readKey();
  await writeKey({ tokenFile: undefined });
  expect((await run(CREATE)).code).toBe(0);
});

it("the default folder's server counts, although it has another state folder", async () => {
  await start();
  vi.stubEnv('AEP_STATE', home.file('elsewhere'));
  await using own = await startCollector({ ...SETTINGS, data: home.file(DATA) });
  await run(CREATE);
  expect(await isOpen(own)).toBe(false);
});
