import { hash } from 'node:crypto';
import { chmod, mkdir, rm, writeFile } from 'node:fs/promises';

import { memoryLog } from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire, tempDir } from '@aepkit/testkit';
import { createNamedPipe, needs } from '@aepkit/testkit/system';
import { replaceFile } from '@aepkit/utils/files';
import { expect, it, onTestFinished, vi } from 'vitest';

import { startEndpoint } from '../src/index.js';
import { line, secret, serve } from './support.js';

type Server = Pick<Awaited<ReturnType<typeof serve>>, 'get'>;

const KIM = line('kim', 'all');
const LEE = line('lee', 'all');
const BROKEN = line('typo', 'emit', 'agnet=codex');

/** Returns the tokens among these that the server knows. */
async function working(server: Server, ...names: string[]): Promise<string[]> {
  const responses = await Promise.all(names.map((name) => server.get('/metrics', name)));
  return names.filter((_, index) => responses[index]?.status !== 401);
}

async function hasFailed(server: Server, name = 'kim'): Promise<boolean> {
  const metrics = await (await server.get('/metrics', name)).text();
  expect(metrics).toMatch(/^aep_reload_failed\{files="tokens"\} [01]$/m);
  return metrics.includes('aep_reload_failed{files="tokens"} 1');
}

it('a file with a bad line grants nothing, but revokes the tokens whose lines have changed or are gone', async () => {
  await using server = await serve([KIM, LEE, line('ci', 'emit')], { token: secret('variable') });
  const names = ['kim', 'lee', 'ci', 'new', 'variable'];
  const [kept, lost] = [await server.connect('kim'), await server.get('/stream', 'lee')];
  const lines = [KIM, `# ${LEE}`, line('ci', 'all'), line('new', 'all')];

  await server.setTokens([...lines, BROKEN]);
  expect(await server.reload()).toEqual([
    expect.stringMatching(/^cannot load the new tokens.*line 5/),
  ]);
  expect(await working(server, ...names)).toEqual(['kim', 'variable']);
  await expect(lost.text()).rejects.toThrow();
  expect(await kept.ask({ type: 'ping' })).toMatchObject({ type: 'pong' });
  expect(await hasFailed(server)).toBe(true);
  const log = JSON.stringify(server.messages);
  expect(log.match(/cannot load the new tokens.*?line 5/g)).toHaveLength(1);
  expect(log).not.toContain(secret('typo'));

  await server.setTokens(lines);
  expect(await working(server, ...names)).toEqual(['kim', 'ci', 'new', 'variable']);
  expect(await hasFailed(server)).toBe(false);
});

it("a file that isn't UTF-8 grants nothing, but still revokes", async () => {
  await using server = await serve([KIM, LEE]);
  const text = `# café\n${KIM}\n${line('new', 'all')}\n`;
  await replaceFile(server.tokenFile, Buffer.from(text, 'latin1'));
  expect(await server.reload()).toEqual([expect.stringContaining('Save it as UTF-8')]);
  expect(await working(server, 'kim', 'lee', 'new')).toEqual(['kim']);
});

it('a file that others can read still revokes, and cannot bring a token back', async () => {
  needs('file modes');
  await using server = await serve([KIM, LEE]);
  for (const text of [KIM, KIM + LEE]) {
    await replaceFile(server.tokenFile, text, { mode: 0o644 });
    await server.reload();
    expect(await working(server, 'kim', 'lee')).toEqual(['kim']);
  }

  await chmod(server.tokenFile, 0o600);
  await server.reload();
  expect(await working(server, 'kim', 'lee')).toEqual(['kim', 'lee']);
});

it.each<[string, (file: string) => Promise<void>]>([
  ['missing', (file) => rm(file)],
  ['unreadable', (file) => rm(file).then(() => mkdir(file))],
])('tokens outlive a file that is %s by five seconds, each time', async (_, damage) => {
  await using server = await serve([KIM], { token: secret('variable') });
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  async function workingAfter(ms: number): Promise<string[]> {
    vi.advanceTimersByTime(ms);
    await server.reload();
    return await working(server, 'kim', 'variable');
  }

  for (let round = 0; round < 2; round += 1) {
    await damage(server.tokenFile);
    expect(await workingAfter(0)).toEqual(['kim', 'variable']);
    expect(await workingAfter(4999)).toEqual(['kim', 'variable']);
    expect(await workingAfter(1)).toEqual(['variable']);
    expect(await hasFailed(server, 'variable')).toBe(true);

    await rm(server.tokenFile, { recursive: true, force: true });
    await server.setTokens([KIM]);
    expect(await hasFailed(server)).toBe(false);
  }
});

it('the old value of the token setting stops working, even if the token file is broken', async () => {
  await using server = await serve([KIM], { token: secret('old') });
  await server.setTokens([KIM, BROKEN]);
  await server.change({ token: secret('new') });
  expect(await working(server, 'kim', 'old', 'new')).toEqual(['kim']);
  await server.setTokens([KIM]);
  expect(await working(server, 'kim', 'old', 'new')).toEqual(['kim', 'new']);
});

/** Starts with Kim's token in a settings file. `failReload` replaces that file with a bad one. */
async function serveFromSettings() {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  const config = dir.file('config.toml');
  const setting = `token = "sha256:${hash('sha256', secret('kim'))}"\n`;
  await writeFile(config, setting, { mode: 0o600 });
  const endpoint = await startEndpoint({
    role: 'relay',
    store: { settings: {}, open: () => ({ id: 'a', events: memoryLog(new ReplayBuffer()) }) },
    plugins: [],
    sources: { config, options: { port: 0 } },
  });
  onTestFinished(() => endpoint.close());
  return {
    config,
    endpoint,
    setting,
    get: (path: string, name = '') =>
      fetch(endpoint.url + path, { headers: { authorization: `Bearer ${secret(name)}` } }),
    async failReload(text: string | Uint8Array): Promise<void> {
      await writeFile(config, text);
      await expect(endpoint.reload()).rejects.toThrow();
    },
  };
}

it.each(['# ', 'old-'])(
  'a broken settings file revokes its token only once %j precedes it',
  async (prefix) => {
    const server = await serveFromSettings();
    await server.failReload(`${server.setting}this is not TOML`);
    expect(await working(server, 'kim')).toEqual(['kim']);
    await server.failReload(`${prefix}${server.setting}this is not TOML`);
    expect(await working(server, 'kim')).toEqual([]);
  },
);

it.each([
  ['an accent in Latin-1', (line: string) => Buffer.from(`${line}# é`, 'latin1'), ['kim']],
  ['a byte-order mark and a mistake', (line: string) => `\ufeff${line}mistake`, ['kim']],
  ['UTF-16', (line: string) => Buffer.from(line, 'utf16le'), []],
  ['over 1 MiB', (line: string) => line + '#'.repeat(1024 ** 2), []],
])('a settings file with %s keeps its token only if that is readable', async (_, save, left) => {
  const server = await serveFromSettings();
  await server.failReload(save(server.setting));
  expect(await working(server, 'kim')).toEqual(left);
});

it('a settings file that becomes a pipe revokes', async () => {
  const server = await serveFromSettings();
  await rm(server.config);
  createNamedPipe(server.config);
  await expect(server.endpoint.reload()).rejects.toThrow('a pipe');
  expect(await working(server, 'kim')).toEqual([]);
});

it('a reload refuses a plaintext token in the settings file, as a start does', async () => {
  const server = await serveFromSettings();
  await server.failReload(`token = "${secret('lee')}"`);
  expect(await working(server, 'kim', 'lee')).toEqual([]);
});

it('a sender can use its old and its new token at once, and keeps its sessions', async () => {
  const [old, next] = [`bot all ${secret('old')}\n`, `bot all ${secret('new')}\n`];
  await using server = await serve([old]);
  const post = async (name: string, seq: number): Promise<number> =>
    (await server.post(name, [buildWire({ id: `e${seq}`, seq })])).status;
  expect(await post('old', 0)).toBe(202);
  await server.setTokens([old, next]);
  expect([await post('new', 1), await post('old', 2)]).toEqual([202, 202]);

  const [kept, lost] = [await server.connect('new'), await server.get('/stream', 'old')];
  await server.setTokens([next]);
  expect([await post('new', 3), await post('old', 4)]).toEqual([202, 401]);
  await expect(lost.text()).rejects.toThrow();
  expect(await kept.ask({ type: 'ping' })).toMatchObject({ type: 'pong' });
});
