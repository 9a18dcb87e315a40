import { rm, writeFile } from 'node:fs/promises';

import { NO_TOKENS_LINE } from '@aepkit/access/internal';
import { addToken, createToken, removeToken } from '@aepkit/access/internal/token-store';
import { definePlugin, json } from '@aepkit/plugin';
import { stateFile } from '@aepkit/plugin/internal/state-files';
import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { startPlugins } from '../src/testing.js';

const hello = definePlugin({
  name: 'hello',
  setup(host) {
    host.route('/hello', ['GET'], 'observe', () => json({}));
  },
});

/** Starts an endpoint, and returns what a stranger gets and what the owner is told. */
async function visit(data: string) {
  await using endpoint = await startPlugins([hello], {
    settings: { data, 'local-read': 'metadata' },
  });
  const { status } = await endpoint.call('GET /hello', { as: 'anonymous' });
  return { status, notices: endpoint.host.notices.list().map(({ id }) => id) };
}

const OPEN = { status: 200, notices: [] };
const CLOSED = { status: 401, notices: [] };
const LOST = { status: 401, notices: ['tokens-lost'] };

async function withToken() {
  const dir = await tempDir();
  const entry = { name: 'kim', token: createToken(), scopes: ['observe' as const] };
  await addToken(dir.file('tokens'), { ...entry, ownSessions: true });
  expect(await visit(dir.path)).toEqual(CLOSED);
  return dir;
}

it.each<[string, (file: string) => Promise<void>]>([
  ['emptied', (file) => writeFile(file, '')],
  ['deleted', (file) => rm(file)],
  ['cut down to a comment', (file) => writeFile(file, '# Tokens of the te')],
])('stays closed, restart after restart, if the token file was %s', async (_, damage) => {
  await using dir = await withToken();
  await damage(dir.file('tokens'));
  expect(await visit(dir.path)).toEqual(LOST);
  expect(await visit(dir.path)).toEqual(LOST);

  await addToken(dir.file('tokens'), { name: 'new', token: createToken(), scopes: ['emit'] });
  expect(await visit(dir.path)).toEqual(CLOSED);
});

it('stays closed if the record of the tokens was damaged along with them', async () => {
  await using dir = await withToken();
  await rm(dir.file('tokens'));
  await writeFile(stateFile(dir.path, 'token-file-length'), '');
  expect((await visit(dir.path)).status).toBe(401);
  expect((await visit(dir.path)).status).toBe(401);
});

it('stays closed with an empty token file that it has never seen, until the owner says so', async () => {
  await using dir = await tempDir();
  await writeFile(dir.file('tokens'), '', { mode: 0o600 });
  expect(await visit(dir.path)).toEqual(LOST);
  await writeFile(dir.file('tokens'), NO_TOKENS_LINE);
  expect(await visit(dir.path)).toEqual(OPEN);
});

it('opens again after the last token was revoked', async () => {
  await using dir = await withToken();
  await removeToken(dir.file('tokens'), 'kim');
  expect(await visit(dir.path)).toEqual(OPEN);
});

it('reports a token file that disappears while it runs', async () => {
  await using dir = await withToken();
  await using endpoint = await startPlugins([], { settings: { data: dir.path } });
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  await rm(dir.file('tokens'));
  await endpoint.reload();
  expect(endpoint.host.notices.list()).toEqual([]);
  vi.advanceTimersByTime(5000);
  await endpoint.reload();
  expect(endpoint.host.notices.list()).toMatchObject([{ id: 'tokens-lost' }]);
});

it('refuses a line that has lost its limits', async () => {
  await using dir = await withToken();
  await writeFile(dir.file('tokens'), `kim observe sha256:${'0'.repeat(64)}`);
  await expect(visit(dir.path)).rejects.toThrow('seems to be cut short');
});

it.each(['', '{"url":"htt', '\0\0\0'])('replaces an owner-token file with %j', async (text) => {
  await using dir = await tempDir();
  await writeFile(dir.file('owner-token'), text, { mode: 0o644 });
  await using endpoint = await startPlugins([hello], { settings: { data: dir.path } });
  expect((await endpoint.call('GET /hello')).status).toBe(200);
});
