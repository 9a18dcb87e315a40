import { realpathSync } from 'node:fs';
import { chown, readFile, stat, writeFile } from 'node:fs/promises';

import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { type TempDir, tempDir } from '@aepkit/testkit';
import { lines } from '@aepkit/testkit/commands';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { beforeEach, expect, it } from 'vitest';

import { type Aep, aepIn, DATA, startMonitor, type TestMonitor } from '../../support.js';

let home: TempDir;
let aep: Aep;
let monitor: TestMonitor;

beforeEach(async () => {
  home = await tempDir();
  aep = aepIn(home.path);
  monitor = await startMonitor(aep);
  return () => monitor.close().then(home.remove);
});

const run = (command: string) => aep.run(['access', ...command.split(' ')]);
const create = async (flags: string): Promise<string> =>
  (await run(`create-token ${flags}`)).stdout.trim();
const get = (path: string, token: string) =>
  fetch(`${monitor.url}${path}`, { headers: { authorization: `Bearer ${token}` } });

it('a created token works immediately, is stored as a hash, and loses its stream when it is revoked', async () => {
  needs('file modes');
  // At the same time: neither command may lose the token of the other.
  const [admin, guest] = await Promise.all([
    create('admin --scope emit observe control'),
    create('guest --scope observe --agent codex --expires 2d --rate 50'),
  ]);
  const stream = await get('/stream', guest);
  expect([
    stream.status,
    (await get('/api/sessions', guest)).status,
    (await get('/api/sessions', admin)).status,
  ]).toEqual([200, 403, 200]);
  expect(await readFile(home.file(DATA, 'tokens'), 'utf8')).not.toContain(guest);
  expect((await stat(home.file(DATA, 'tokens'))).mode & 0o777).toBe(0o600);
  expect(lines((await run('list tokens')).stdout).sort()).toEqual([
    'admin  emit,observe,control  never expires',
    expect.stringMatching(/^guest +observe +expires .*, only agent codex, 50 per second$/),
  ]);
  await run('revoke token guest');
  expect((await get('/stream', guest)).status).toBe(401);
  await expect(stream.text()).rejects.toThrow();
});

it("a rotated token has the old one's rights, and both work until the old one is revoked", async () => {
  const old = await create('ci --scope observe --person kim --agent codex --rate 50');
  expect((await run('revoke token ci --old')).stderr).toContain('only one token');
  const next = await create('ci --rotate --session s1');
  const statuses = () =>
    Promise.all([old, next].map(async (token) => (await get('/stream?live=0', token)).status));
  expect(await statuses()).toEqual([200, 200]);
  expect(lines((await run('list tokens')).stdout)).toEqual([
    'ci  observe               OLD, never expires, belongs to kim, only agent codex, 50 per second',
    'ci  observe               never expires, belongs to kim, only agent codex, only session s1, 50 per second',
  ]);

  await run('revoke token ci --old');
  expect(await statuses()).toEqual([401, 200]);
});

it('a rotation is refused for an unknown name, another person, or without a new expiry date', async () => {
  const text = `ci emit sha256:${'0'.repeat(64)} expires=2999-01-01T00:00:00Z\n`;
  await writeFile(home.file(DATA, 'tokens'), text, { mode: 0o600 });
  for (const [flags, problem] of [
    ['other --rotate', `no token has this name in ${realpathSync(home.file(DATA, 'tokens'))}`],
    ['ci --rotate', 'Add --expires'],
    ['ci --rotate --expires 2d --person kim', 'different person'],
  ]) {
    const { stdout, stderr } = await run(`create-token ${flags}`);
    expect([stdout, stderr]).toEqual(['', expect.stringContaining(`${problem}`)]);
  }
  expect(await readFile(home.file(DATA, 'tokens'), 'utf8')).toBe(text);
});

it('root does not change a token file that the running monitor of another user could not read', async () => {
  skipUnless(process.getuid?.() === 0, 'needs root');
  await using data = await tempDir();
  await writeFile(data.file('tokens'), '', { mode: 0o600 });
  await writeFile(ownerTokenFile(data.path), '');
  await chown(ownerTokenFile(data.path), 4242, 4242);
  expect(await run(`create-token ci --scope emit --data ${data.path}`)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("server's user") as string,
  });
});

it('aep has only the rights of a created token in AEP_TOKEN, although it finds the owner token', async () => {
  const options = { env: { AEP_TOKEN: await create('script --scope observe') } };
  expect(await aep.run(['sessions'], options)).toMatchObject({ code: 0 });
  expect((await aep.run(['access', 'list', 'browsers'], options)).stderr).toContain(
    'check its scopes',
  );
  await run('revoke token script');
  expect((await aep.run(['sessions'], options)).stderr).toContain('Set AEP_TOKEN');
});

it('aep lists the senders, finds the sessions of a person, and moves them to a new token', async () => {
  const old = await create('kim-old --scope emit --person kim');
  await create('kim-new --scope emit observe --person kim --own-sessions');
  await fetch(`${monitor.url}/hooks/codex`, {
    method: 'POST',
    headers: { authorization: `Bearer ${old}`, 'content-type': 'application/json' },
    body: JSON.stringify({ session_id: 'of-kim', hook_event_name: 'SessionStart' }),
  });
  expect((await run('list tokens')).stdout).toMatch(/kim-new .+ belongs to kim, only own sessions/);
  expect((await run('move kim-old kim-new')).stdout).toBe('Moved 1 session to kim-new.\n');
  expect((await run('list senders')).stdout).toMatch(/^kim-new \(kim\) +1 session,/m);
  const listed = await aep.run(['sessions', '--person', 'kim', '--json']);
  expect(JSON.parse(listed.stdout)).toMatchObject({ session: 'of-kim', sender: 'kim-new' });
});

it.each([
  ['create-token owner --scope emit', 'not one of: owner'],
  ['create-token reader --scope observe --own-sessions', '--person'],
  ['create-token seven --scope emit --session cust-7/', 'use --prefix'],
  ['create-token seven --scope emit --prefix /', 'no slash at the start'],
  ['create-token admin --scope emit', 'add --rotate'],
  ['create-token old --scope emit --expires 2020-01-01', 'in the future'],
  ['revoke token nobody', 'aep access list tokens'],
])('aep access %s fails and says what to do', async (command, hint) => {
  await create('admin --scope emit');
  const { code, stdout, stderr } = await run(command);
  expect([code === 0, stdout, stderr]).toEqual([false, '', expect.stringContaining(hint)]);
});

it('a rotation keeps the prefixes of a token, unless it is given others', async () => {
  await create('seven --scope emit --prefix cust-7/ shared --prefix cust-8');
  await create('seven --rotate --agent codex');
  await create('seven --rotate --prefix cust-9');
  expect(lines((await run('list tokens')).stdout).map((row) => row.split('expires, ')[1])).toEqual([
    'only under cust-7 or shared or cust-8',
    'only agent codex, only under cust-7 or shared or cust-8',
    'only agent codex, only under cust-9',
  ]);
});

it('--own-sessions says what it needs, unless a running server can serve it', async () => {
  const command = 'create-token kim --scope emit observe --own-sessions';
  expect((await run(command)).stderr).not.toContain('--prefix');
  expect((await run(`${command} --data ${home.file('later')}`)).stderr).toContain('use --prefix');
});

it('a token gets exactly the limits of its flags, and the list never shows its hash', async () => {
  const limits =
    '--person kim --own-sessions --agent codex --session s1 --rate 5 --expires 2999-01-01T00:00:00Z';
  await create(`phone --scope observe control ${limits}`);
  expect(JSON.parse((await run('list tokens --json')).stdout)).toEqual({
    name: 'phone',
    scopes: ['observe', 'control'],
    person: 'kim',
    ownSessions: true,
    only: { agent: ['codex'], session: ['s1'] },
    rate: 5,
    expiresAt: Date.UTC(2999, 0, 1),
  });
});

it.each(['unscoped', 'default --scope emit', 'peer --scope emit control --user 1001'])(
  'aep access create-token %s creates nothing',
  async (flags) => {
    expect(await run(`create-token ${flags}`)).toMatchObject({ code: 2, stdout: '' });
    expect((await run('list tokens --json')).stdout).toBe('');
  },
);
