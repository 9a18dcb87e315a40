// The attacker is an agent in a sandbox. It reads every file, and reaches port and socket. It
// cannot write in the data folder.
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { type IncomingMessage, request } from 'node:http';
import { homedir } from 'node:os';
import { join } from 'node:path';

import { findLocalKey } from '@aepkit/access/internal/local-key';
import { ownerTokenFile, proveOwner, readOwnerToken } from '@aepkit/access/internal/owner-token';
import { addToken, createToken } from '@aepkit/access/internal/token-store';
import { connect } from '@aepkit/client';
import { createDispatcher } from '@aepkit/client/control';
import { stateFolder } from '@aepkit/config/internal/folders';
import type { AepEvent } from '@aepkit/envelope';
import { ROUTES } from '@aepkit/model/api';
import { createClient } from '@aepkit/model/api/client';
import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { afterAll, expect, it, vi } from 'vitest';

import { readReplay } from '../../monitor/support.js';

needs('Unix sockets');

const dir = await tempDir();
const file = ownerTokenFile(dir.path);
await addToken(dir.file('tokens'), { name: 'phone', token: createToken(), scopes: ['control'] });
const monitor = await startMonitor({ port: 0, data: dir.path, capture: 'redacted' });
const { url } = monitor;
const fileToken = (await readOwnerToken(file))?.token ?? '';
const ownerToken = (await proveOwner(file))?.token ?? '';
const owner = createClient({ url, token: ownerToken });

afterAll(async () => {
  await monitor.close();
  await dir.remove();
});

/** Returns the status of a request, and the code of its error. */
async function send(token: string, route: string, headers = {}, body: object = {}) {
  const [method = '', path = ''] = route.split(' ');
  const response = await fetch(url + path, {
    method,
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json', ...headers },
    body: method === 'GET' ? null : JSON.stringify(body),
  });
  const { error = '' } = (await response.json()) as { error?: string };
  return `${response.status} ${error}`.trim();
}

async function postToSocket(path: string, body: object) {
  const headers = { 'content-type': 'application/json', 'aep-hold': '100000' };
  const socketPath = dir.file('hook/socket');
  const sent = request({ socketPath, path, method: 'POST', headers }).end(JSON.stringify(body));
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return { status: response.statusCode, text: (await response.toArray()).join('') };
}

/** Returns each string in the files of a folder that could be a token. */
async function findSecrets(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const paths = entries.filter((it) => it.isFile()).map((it) => join(it.parentPath, it.name));
  const texts = await Promise.all(paths.map((path) => readFile(path, 'latin1').catch(() => '')));
  return texts.flatMap((text) => text.match(/(?<![\w-])[\w-]{43,68}(?![\w-])/g) ?? []);
}

it('nothing that an agent can read lets it allow its own prompt, while its owner can', async () => {
  const hook = postToSocket('/hooks/claude-code', {
    session_id: 's',
    hook_event_name: 'PermissionRequest',
    cwd: '/',
    tool_name: 'Bash',
    tool_input: { command: 'make deploy' },
  });
  const { sessionId, event } = await vi.waitUntil(
    async () => (await owner.call('GET /api/requests')).requests[0],
    20_000,
  );
  const path = `/api/sessions/${sessionId}/requests/${event}/decision`;
  const allow = { decision: { option: 'allow' } };

  const secrets = new Set([...(await findSecrets(dir.path)), ...(await findSecrets(homedir()))]);
  expect(secrets).toContain(fileToken);
  const agentKey = await readFile(join(monitor.data, 'hook/agent-key'), 'utf8');
  const localKey = await findLocalKey(stateFolder(), new URL(monitor.url), fetch);
  const knownTokens = new Map([
    [localKey?.token, '403 proof-needed'],
    [fileToken, '403 proof-needed'],
    [(JSON.parse(agentKey) as { token: string }).token, '403 insufficient-scope'],
  ]);
  for (const secret of secrets) {
    const expected = knownTokens.get(secret) ?? '401 unauthorized';
    expect(await send(secret, `POST ${path}`, {}, allow)).toBe(expected);
    expect(await send(secret, 'POST /api/browser-keys/codes')).toBe(expected);
    expect(await send(fileToken, 'POST /write-proof', { 'aep-write-proof': secret })).toBe(
      '403 proof-needed',
    );
  }
  expect((await postToSocket(path, allow)).status).toBe(404);

  const headers = { authorization: `Bearer ${fileToken}` };
  const { data } = await readReplay(url, { from: 'all' }, headers);
  const asked = data.map((text) => JSON.parse(text) as AepEvent).find(({ id }) => id === event);
  const dispatcher = createDispatcher({ source: 'aep://test/attacker', agent: 'attacker' });
  const { wire } = dispatcher.respond(asked!, allow.decision);
  const socket = connect(url, { token: fileToken });
  expect(await socket.command(wire)).toMatchObject({ type: 'rejected', code: 'unauthorized' });
  await socket.close();
  dispatcher.close();
  for (const route of ['POST /events', 'POST /api/import/events']) {
    expect(await send(fileToken, route, { 'aep-version': '0.1' }, wire.event)).toMatch(/^4/);
  }

  await owner.call('POST /api/sessions/{sessionId}/requests/{event}/decision', {
    sessionId,
    event,
    body: { decision: { option: 'deny' } },
  });
  expect(JSON.parse((await hook).text)).toMatchObject({ decision: { behavior: 'deny' } });
});

it('the token in the file can use no route that changes something', async () => {
  const changing = Object.values(ROUTES).filter(
    ({ method, scope }) => method !== 'GET' && scope !== 'open',
  );
  for (const route of [...changing.map(({ name }) => name), 'POST /reload']) {
    expect([route, await send(fileToken, route.replace(/\{\w+\}/g, '1'))]).toEqual([
      route,
      '403 proof-needed',
    ]);
  }
  expect(await send(fileToken, 'GET /api/sessions')).toBe('200');
});

it('the audit log has a loaded plugin, a change at its route, and a deletion', async () => {
  await using other = await tempDir();
  const plugin = other.file('plugin.mjs');
  await writeFile(
    plugin,
    `export default {
      name: 'reset',
      needs: { api: { name: '@aepkit/monitor/api' } },
      setup(host, values, { api }) {
        const route = { name: 'POST /api/reset', method: 'POST', path: '/api/reset' };
        api({ ...route, scope: 'owner', response: {}, contentType: 'application/json' }, () => ({}));
      },
    };`,
  );
  const started = await startMonitor({ port: 0, data: other.path, plugins: [plugin] });
  const { token = '' } = (await proveOwner(ownerTokenFile(other.path))) ?? {};
  const headers = { authorization: `Bearer ${token}` };
  const api = createClient({ url: started.url, token });
  await fetch(`${started.url}/api/reset`, { method: 'POST', headers });
  await api.call('POST /api/delete', { body: { sessionIds: [] } });
  const { entries } = await api.call('GET /api/audit');
  await started.close();

  expect(entries.map(({ text }) => text)).toEqual([
    'Deleted 0 sessions',
    'Called POST /api/reset',
    `Loaded the plugins ${plugin}`,
  ]);
});

it('a write proof counts once, only with its secret, and only as an empty private file', async () => {
  const proofFile = (secret: string) => `${file}.${hash('sha256', secret)}`;
  const prove = (secret: string, token = fileToken) =>
    send(token, 'POST /write-proof', { 'aep-write-proof': secret });
  await writeFile(proofFile('right'), '', { mode: 0o600 });
  await writeFile(proofFile('content'), 'x', { mode: 0o600 });
  await symlink(proofFile('right'), proofFile('link'));
  await mkdir(proofFile('folder'));

  for (const secret of ['', 'content', 'link', 'folder', hash('sha256', 'right'), '../right']) {
    expect([secret, await prove(secret)]).toEqual([secret, '403 proof-needed']);
  }
  expect(await prove('right', 'a-wrong-token-0123456789')).toBe('401 unauthorized');
  expect([await prove('right'), await prove('right')]).toEqual(['200', '403 proof-needed']);
});

it('a settings file may have the hash of a token, but not the token', async () => {
  await using other = await tempDir();
  const config = other.file('config.toml');
  const token = createToken();
  const program = { sources: { config }, hookCommand: '', main: '' };
  const start = () => startMonitor({ port: 0, data: other.path }, { program });
  const rejected = { code: 'invalid-value', key: 'token' };

  await writeFile(config, `token = "${token}"`);
  await expect(start()).rejects.toMatchObject(rejected);

  await writeFile(config, `token = "sha256:${hash('sha256', token)}"`);
  const started = await start();
  await createClient({ url: started.url, token }).call('GET /api/sessions');
  await writeFile(config, `token = "${token}"`);
  await expect(started.reload()).rejects.toMatchObject(rejected);
  await started.close();
});
