import { spawnSync } from 'node:child_process';
import { chown, readFile, stat, writeFile } from 'node:fs/promises';

import { ownerTokenFile } from '@aepkit/storage/data-folder';
import { buildWire, launch, reservePort, selfSigned, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { afterAll, expect, it, onTestFinished } from 'vitest';

import { aepIn, lines, startCollector } from './support.js';

const NGINX = ['nginx', '/usr/sbin/nginx'].find((path) => spawnSync(path, ['-v']).status === 0);

const home = await tempDir();
const aep = aepIn(home.path);
const env = { AEP_CONFIG: home.file('config.toml'), AEP_DATA: home.file('data') };
await writeFile(env.AEP_CONFIG, '');
const collector = await startCollector(aep, [], env);
afterAll(async () => {
  await collector.process.stop();
  await home[Symbol.asyncDispose]();
});

const run = (command: string) => aep.run(['access', ...command.split(' ')], { env });
const create = async (flags: string): Promise<string> =>
  (await run(`create-token ${flags}`)).stdout.trim();
const get = (path: string, token: string) =>
  fetch(`${collector.url}${path}`, { headers: { authorization: `Bearer ${token}` } });
// At the same time: neither command may lose the token of the other.
const [admin, guest] = await Promise.all([
  create('admin --scope emit observe control'),
  create('guest --scope observe --agent codex --expires 2d --rate 50'),
]);

it('a created token works immediately, is stored as a hash, and loses its stream when it is revoked', async () => {
  needs('file modes');
  const stream = await get('/stream', guest);
  expect([
    stream.status,
    (await get('/api/sessions', guest)).status,
    (await get('/api/sessions', admin)).status,
  ]).toEqual([200, 403, 200]);
  expect(await readFile(home.file('data/tokens'), 'utf8')).not.toContain(guest);
  expect((await stat(home.file('data/tokens'))).mode & 0o777).toBe(0o600);
  expect(lines((await run('list tokens')).stdout).sort()).toEqual([
    'admin  emit,observe,control  never expires',
    expect.stringMatching(/^guest +observe +expires .*, only agent codex, 50 per second$/),
  ]);
  await run('revoke token guest');
  expect((await get('/stream', guest)).status).toBe(401);
  await expect(stream.text()).rejects.toThrow();
});

it.runIf(process.getuid?.() === 0)(
  'root does not change a token file that the running collector of another user could not read',
  async () => {
    await using data = await tempDir();
    await writeFile(data.file('tokens'), '', { mode: 0o600 });
    await writeFile(ownerTokenFile(data.path), '');
    await chown(ownerTokenFile(data.path), 4242, 4242);
    expect(await run(`create-token ci --scope emit --data ${data.path}`)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('user of the collector') as string,
    });
  },
);

it('aep has only the rights of a created token in AEP_TOKEN, although it finds the owner token', async () => {
  const options = { env: { ...env, AEP_TOKEN: await create('script --scope observe') } };
  expect(await aep.run(['sessions'], options)).toMatchObject({ code: 0 });
  expect((await aep.run(['access', 'list', 'browsers'], options)).stderr).toContain('403');
  await run('revoke token script');
  expect((await aep.run(['sessions'], options)).stderr).toContain('401');
});

it('aep lists the senders, finds the sessions of a person, and moves them to a new token', async () => {
  const old = await create('kim-old --scope emit --person kim');
  await create('kim-new --scope emit observe --person kim --own-sessions');
  await fetch(`${collector.url}/hooks/codex`, {
    method: 'POST',
    headers: { authorization: `Bearer ${old}`, 'content-type': 'application/json' },
    body: JSON.stringify({ session_id: 'of-kim', hook_event_name: 'SessionStart' }),
  });
  expect((await run('list tokens')).stdout).toMatch(/kim-new .+ belongs to kim, only own sessions/);
  expect((await run('move kim-old kim-new')).stdout).toBe('Moved 1 session to kim-new.\n');
  expect((await run('list senders')).stdout).toMatch(/^kim-new \(kim\) +1 session,/m);
  const listed = await aep.run(['sessions', '--person', 'kim', '--json'], { env });
  expect(JSON.parse(listed.stdout)).toMatchObject({ session: 'of-kim', sender: 'kim-new' });
});

it.each([
  ['create-token owner --scope emit', 'none of: owner'],
  ['create-token reader --scope observe --own-sessions', '--person'],
  ['create-token admin --scope emit', 'aep access revoke token admin'],
  ['create-token old --scope emit --expires 2020-01-01', 'in the future'],
  ['revoke token nobody', 'aep access list tokens'],
])('aep access %s fails and says what to do', async (command, hint) => {
  const { code, stdout, stderr } = await run(command);
  expect([code === 0, stdout, stderr]).toEqual([false, '', expect.stringContaining(hint)]);
});

it('SIGHUP applies settings, names those that need a restart, survives a broken file, and keeps streams', async () => {
  needs('signals');
  const reload = async (settings: string, message: RegExp): Promise<number> => {
    await writeFile(env.AEP_CONFIG, settings);
    collector.process.child.kill('SIGHUP');
    await collector.process.output(message);
    return (await fetch(`${collector.url}/readyz`)).status;
  };
  const stream = await get('/stream', admin);
  expect(
    await reload('min-free-mb = 1000000000\nmax-batch = 5', /Restart it to apply: max-batch\n/),
  ).toBe(503);
  expect(await reload('min-free-mb = ', /keeps its old settings: .*config.toml:1/)).toBe(503);
  expect(await reload('', /reloaded its settings\n/)).toBe(200);
  const { json } = buildWire();
  await fetch(`${collector.url}/events`, {
    method: 'POST',
    body: json,
    headers: {
      authorization: `Bearer ${admin}`,
      'aep-version': '0.1',
      'content-type': 'application/json',
    },
  });
  let text = '';
  for await (const chunk of stream.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    if ((text += chunk).includes(json)) break;
  }
  expect(text).toContain(json);
});

it('docs/operate.md explains every metric of the collector', async () => {
  const names = (await (await get('/metrics', admin)).text()).match(/(?<=^# TYPE )\w+/gm) ?? [];
  const page = await readFile(new URL('../../../docs/operate.md', import.meta.url), 'utf8');
  expect(names).toContain('aep_store_bytes');
  expect(names.filter((name) => !page.includes(`\`${name}\``))).toEqual([]);
});

it.skipIf(NGINX === undefined)(
  'through deploy/nginx.conf the collector passes aep conformance, live streams included',
  async () => {
    const port = await reservePort();
    const { cert, key } = selfSigned();
    await writeFile(home.file('fullchain.pem'), cert);
    await writeFile(home.file('privkey.pem'), key);
    const site = (await readFile(new URL('../../../deploy/nginx.conf', import.meta.url), 'utf8'))
      .replace('listen 443', `listen 127.0.0.1:${port}`)
      .replace('http://127.0.0.1:8787', collector.url)
      .replaceAll(/\/etc\/ssl\/aep|\/var\/log\/nginx/g, home.path);
    const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi']
      .map((name) => `${name}_temp_path ${name};`)
      .join('\n');
    await writeFile(
      home.file('nginx.conf'),
      `daemon off; master_process off; pid nginx.pid; error_log stderr notice; events {}\nhttp { access_log off; ${folders}\n${site} }`,
    );
    const nginx = launch(NGINX ?? '', { args: ['-p', home.path, '-c', home.file('nginx.conf')] });
    onTestFinished(() => void nginx.child.kill('SIGKILL'));
    await nginx.output(/using the "\w+" event method/);
    const { code, stdout } = await aep.run(
      ['conformance', `https://localhost:${port}`, '--json', '--timeout', '30'],
      { env: { AEP_TOKEN: admin, NODE_EXTRA_CA_CERTS: home.file('fullchain.pem') } },
    );
    expect([code, JSON.parse(stdout)], stdout).toMatchObject([
      0,
      { passed: 15, failed: 0, skipped: 1 },
    ]);
    const log = await readFile(home.file('aep.log'), 'utf8');
    expect([log.includes('GET /stream'), log.includes('?')]).toEqual([true, false]);
  },
);
