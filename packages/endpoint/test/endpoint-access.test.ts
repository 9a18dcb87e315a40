import { once } from 'node:events';
import { chmod, mkdir, rename, rm, symlink, writeFile } from 'node:fs/promises';

import { buildWire, tempDir } from '@aepkit/testkit';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { replaceFile } from '@aepkit/utils/files';
import { expect, it, onTestFinished, vi } from 'vitest';

import { parseTokens, readTokenFile } from '../src/endpoint-access.js';
import { line, secret, serve } from './support.js';

it('only the owner has the right of the owner, with another key at each start', async () => {
  await using first = await serve();
  await using second = await serve([line('ci', 'all')]);
  const reload = async (url: string, token: string) =>
    (
      await fetch(`${url}/reload`, {
        method: 'POST',
        headers: { authorization: `Bearer ${token}` },
      })
    ).status;
  expect([
    await reload(first.url, first.ownerToken),
    await reload(first.url, second.ownerToken),
    await reload(second.url, secret('ci')),
  ]).toEqual([200, 401, 403]);
});

it('an owner token alone does not let an endpoint listen for other machines [B-172]', async () => {
  await expect(serve([], { host: '0.0.0.0', 'tls-proxy': true })).rejects.toMatchObject({
    code: 'token-required',
  });
});

it.each([{ 'public-url': ['https://aep.example'] }, { 'tls-proxy': true }])(
  'with %j, every caller needs a token, also one that seems local [B-172]',
  async (values) => {
    await using endpoint = await serve([], values);
    const headers = { authorization: `Bearer ${endpoint.ownerToken}` };
    expect((await fetch(`${endpoint.url}/metrics`)).status).toBe(401);
    expect((await fetch(`${endpoint.url}/metrics`, { headers })).status).toBe(200);
  },
);

it('a token file that others can read, a folder, and a missing file are rejected', async () => {
  needs('file modes');
  await using dir = await tempDir();
  await writeFile(dir.file('tokens'), '');
  await chmod(dir.file('tokens'), 0o644);
  for (const file of [dir.file('tokens'), dir.file('none'), dir.path]) {
    await expect(readTokenFile(file)).rejects.toMatchObject({
      code: 'token-file-unusable',
      message: expect.stringContaining(file) as string,
    });
  }
});

it('a Secret that Kubernetes mounts can be the token file, and its updates take effect', async () => {
  skipUnless(process.getuid?.() === 0, 'needs root');
  await using dir = await tempDir();
  /** As the kubelet does, writes a new folder, and then swaps the link to it. */
  async function mount(name: string): Promise<void> {
    await mkdir(dir.file(`..${name}`));
    await writeFile(dir.file(`..${name}`, 'tokens'), line(name, 'emit'));
    await chmod(dir.file(`..${name}`, 'tokens'), 0o440);
    await symlink(`..${name}`, dir.file('..data_tmp'));
    await rename(dir.file('..data_tmp'), dir.file('..data'));
  }
  await mount('old');
  await symlink('..data/tokens', dir.file('tokens'));
  await using server = await serve([], { 'token-file': dir.file('tokens') });
  expect((await server.post('old')).status).toBe(202);

  await mount('new');
  await rm(dir.file('..old'), { recursive: true });
  await server.until(/loaded the new tokens/);
  const event = buildWire({ session: 'another' });
  expect([(await server.post('old')).status, (await server.post('new', [event])).status]).toEqual([
    401, 202,
  ]);
});

it('the first token takes effect without a signal, and removing the last one does not open the endpoint', async () => {
  await using server = await serve();
  const anonymous = await server.get('/stream');
  await replaceFile(server.tokenFile, line('ci', 'emit'));
  await expect(anonymous.text()).rejects.toThrow();
  expect([(await server.post('ci')).status, (await server.post()).status]).toEqual([202, 401]);
  await server.setTokens([]);
  expect([(await server.post('ci')).status, (await server.post()).status]).toEqual([401, 401]);
});

it('streams and WebSockets end if their token is revoked or restricted, and others continue', async () => {
  await using server = await serve([
    line('gone', 'all'),
    line('narrow', 'all'),
    line('stays', 'all'),
  ]);
  const streams = [await server.get('/stream', 'gone'), await server.get('/stream', 'narrow')];
  const closed = once((await server.connect('gone')).socket, 'close');
  const stays = await server.connect('stays');
  await server.setTokens([line('narrow', 'all', 'agent=codex'), line('stays', 'all', 'rate=500')]);
  for (const stream of streams) await expect(stream.text()).rejects.toThrow();
  await closed;
  expect(await stays.ask({ type: 'ping' })).toMatchObject({ type: 'pong' });
});

it('a token that expires loses its stream, and the error says why', async () => {
  await using server = await serve([line('guest', 'all', 'expires=2200-01-01T00:00:00Z')]);
  const stream = await server.get('/stream', 'guest');
  vi.useFakeTimers({ toFake: ['Date'], now: new Date('2200-01-01T00:00:00Z') });
  onTestFinished(() => void vi.useRealTimers());
  await server.reload();
  await expect(stream.text()).rejects.toThrow();
  expect(await (await server.post('guest')).text()).toContain('has expired');
});

it.each([
  ['agent', 'a1', 'a2'],
  ['session', 's1', 's2'],
])(
  'a token for one %s sends, reads, lists and controls nothing else',
  async (key, allowed, other) => {
    await using server = await serve([line('all', 'all'), line('one', 'all', `${key}=${allowed}`)]);
    const [own, foreign] = [buildWire(), buildWire({ agent: 'a2', session: 's2' })];
    const reader = await server.connect('one');
    await reader.ask({ type: 'subscribe', id: 'live', filter: {} });
    (await server.connect('all', foreign.event.agent)).send(foreign.event);
    (await server.connect('one', own.event.agent)).send(own.event);
    expect(await reader.next()).toEqual(own.event);

    expect(await reader.ask({ type: 'roster', id: 'r' })).toMatchObject({
      entries: [{ session: 's1' }],
    });
    const cancel = (session: string) =>
      reader.ask(buildWire({ type: 'control.cancel', session, seq: undefined, data: {} }).event);
    expect([await cancel('s2'), await cancel('s1')]).toMatchObject([
      { code: 'unauthorized' },
      { code: 'unsupported' },
    ]);
    expect([
      (await server.post('one', [own])).status,
      (await server.post('one', [own, foreign])).status,
    ]).toEqual([202, 403]);
    const replay = (filter: object) =>
      server.get(`/stream?from=all&live=0&filter=${JSON.stringify(filter)}`, 'one');
    for (const filter of [{}, { [key]: [allowed, other] }]) {
      expect((await (await replay(filter)).text()).match(/(?<=^data: ).*/gm)).toEqual([own.json]);
    }
    expect([
      (await replay({ [key]: other })).status,
      (await server.get('/metrics', 'one')).status,
    ]).toEqual([403, 403]);
  },
);

it('an AEP_TOKEN that is malformed or also in the token file is refused by that name', () => {
  const file = line('ci', 'emit');
  expect(() => parseTokens(file, secret('ci'))).toThrow(/^AEP_TOKEN .* named ci,/);
  expect(() => parseTokens(file, 'short')).toThrow(/^AEP_TOKEN /);
  expect(parseTokens(file, secret('other'))).toHaveLength(2);
});
