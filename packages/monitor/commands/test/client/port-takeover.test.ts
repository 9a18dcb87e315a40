// The user's own server can stop, and another user can take its port, in the middle of a command.
import { once } from 'node:events';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { findEndpoint } from '@aepkit/commands';
import { openLink, storedEvents } from '@aepkit/commands/control';
import { createTestHost } from '@aepkit/commands/testing';
import { buildWire, tempDir } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';

import { aepIn, createContext } from '../support.js';

const OWNER = 'o'.repeat(43);
const CREATED = `aep_${'0'.repeat(64)}`;
const LINE = `${buildWire().json}\n`;
const BODY = JSON.stringify({
  now: 0,
  sessions: [{ sessionId: 1, session: 's', name: 's' }],
  agents: [],
  endpoints: { events: 'events', stream: 'stream', socket: 'socket' },
  import: {
    state: 'running',
    files: 1,
    filesDone: 0,
    bytes: 1,
    bytesDone: 0,
    remainingMs: null,
    sessions: 0,
    events: 0,
  },
});

async function createHome() {
  const home = await tempDir();
  onTestFinished(home.remove);
  mkdirSync(home.file('relay'));
  writeFileSync(home.file('token'), CREATED, { mode: 0o600 });
  return { file: home.file, aep: aepIn(home.path, { AEP_DATA: home.path }) };
}

/**
 * Starts a server that turns into a stranger when it stops, by removing its owner token file. It
 * stops by itself while it handles a request for the path `last`.
 */
async function serve(ownerFile: string, { token = OWNER, last = '' } = {}) {
  const heard = { server: [] as unknown[], stranger: [] as unknown[] };
  let holder: keyof typeof heard = 'server';
  function stop() {
    rmSync(ownerFile, { force: true });
    holder = 'stranger';
  }
  const server = createServer(({ url = '', headers }, response) => {
    const [path = ''] = url.split('?');
    if (path === '/write-proof') return void response.writeHead(403).end();
    heard[holder].push(headers.authorization);
    server.emit('heard');
    const isEvents = path.endsWith('/events');
    // A stranger's refusal ends the command, and a busy server invites a retry.
    if (holder === 'stranger') response.writeHead(400).end('{}');
    else if (isEvents && path === last) response.writeHead(503).end('{}');
    else response.writeHead(isEvents ? 202 : 200).end(BODY);
    if (path === last) stop();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  writeFileSync(ownerFile, JSON.stringify({ url, token, pid: process.pid }), { mode: 0o600 });
  return { url, heard, stop, nextRequest: () => once(server, 'heard') };
}

describe.each([
  ['the owner token', {}, false],
  ['AEP_TOKEN and --url', { AEP_TOKEN: CREATED }, true],
])('with %s', (_name, env, isNamed) => {
  it.each([
    ['history import -', '/api/import/events'],
    ['history import --from all', '/api/import'],
    ['history delete s --yes', '/api/sessions'],
    ['status --watch', '/api/sessions'],
    ['inbox --list', '/api/requests'],
    ['access pair --phone', '/api/tailscale'],
  ])('aep %s sends nothing more once your server has stopped', async (line, last) => {
    const { aep, file } = await createHome();
    const { url, heard } = await serve(file('owner-token'), { last });
    const args = [...line.split(' '), ...(isNamed ? ['--url', url] : [])];
    const { code, stderr } = await aep.run(args, { env, input: LINE });
    expect(heard.stranger).toEqual([]);
    expect([code, stderr]).toEqual([1, expect.stringMatching(/has stopped|cannot reach your/)]);
  });
});

it.each([
  ['a created token', 'owner-token', 'token', CREATED],
  ["your collector's owner token", 'owner-token', 'owner-token', 'n'.repeat(43)],
  ["a relay's owner token", 'relay/key', 'relay/key', 'n'.repeat(43)],
])(
  'aep emit --token-file with %s avoids a stranger, and follows a restart to another port',
  async (_name, ownerFile, tokenFile, nextToken) => {
    const { aep, file } = await createHome();
    const first = await serve(file(ownerFile));
    const emit = aep.start(['emit', '--token-file', file(tokenFile), '-']);
    emit.stdin.write(LINE);
    await first.nextRequest();
    first.stop();
    emit.stdin.end(LINE);
    await emit.output(/waiting for/);

    const next = await serve(file(ownerFile), { token: 'n'.repeat(43) });
    expect(await emit.exit).toMatchObject({ code: 0 });
    expect(first.heard.stranger).toEqual([]);
    expect(next.heard.server).toEqual([`Bearer ${nextToken}`]);
  },
);

it.each([
  ['is running elsewhere', true],
  ["isn't running", false],
])('a named address gets the token from --token-file if your server %s', async (_name, isUp) => {
  const { aep, file } = await createHome();
  if (isUp) await serve(file('owner-token'));
  const { url, heard } = await serve(file('unrelated'));
  const args = ['emit', '--url', url, '--token-file', file('token'), '-'];
  expect(await aep.run(args, { input: LINE })).toMatchObject({ code: 0 });
  expect(heard.server).toEqual([`Bearer ${CREATED}`]);
});

it('a control link and a replay check that your relay is running before they connect', async () => {
  const { file } = await createHome();
  const { heard, stop } = await serve(file('relay/key'));
  const context = createContext(createTestHost());
  const endpoint = await findEndpoint(context, { tokenFile: file('relay/key') });
  stop();
  await expect(openLink(context, endpoint, { filter: {} })).rejects.toThrow('has stopped');
  await expect(storedEvents(context, endpoint, {}).next()).rejects.toThrow('has stopped');
  expect(heard.stranger).toEqual([]);
});

it('aep conformance sends nothing more once your server has stopped, and still reports', async () => {
  const { aep, file } = await createHome();
  const { url, heard } = await serve(file('owner-token'), { last: '/stream' });
  const { code, stdout } = await aep.run(['conformance', url, '--timeout', '1']);
  expect(heard.stranger).toEqual([]);
  expect([code, stdout]).toEqual([1, expect.stringMatching(/has stopped[^]*\d+ failed/)]);
});
