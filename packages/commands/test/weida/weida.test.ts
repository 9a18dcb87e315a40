import { existsSync } from 'node:fs';

import { tempDir } from '@aepkit/testkit';
import { describeQuic, hasQuic } from '@aepkit/testkit/quic';
import { needs } from '@aepkit/testkit/system';
import { systemTimers } from '@aepkit/utils';
import { unixAddress } from '@aepkit/weida';
import { afterAll, afterEach, beforeEach, expect, it, vi } from 'vitest';

import type { RunningCommand } from '../../src/testing.js';
import { aepIn } from '../support.js';

needs('Unix sockets');

const home = await tempDir();
const aep = aepIn(home.path);
const socket = home.file('app.sock');
const SERVE = [
  'weida',
  'serve',
  socket,
  '--echo',
  '/echo',
  '--pull',
  '/jobs',
  '--publish',
  '/prices',
  '--queue',
  '/orders',
];
let server: RunningCommand;
const weida = (command: string, args: string[], input = '') =>
  aep.run(['weida', command, socket, ...args], { input });

beforeEach(async () => {
  server = aep.start(SERVE);
  await server.output(/listening at weida\+unix:/);
});
afterEach(() => server.stop());
afterAll(() => home.remove());

it('aep weida request streams standard input and prints the exact reply', async () => {
  const input = 'é\u001b\n'.repeat(200_000);
  expect(await weida('request', ['/echo', '-', '--timeout', '90s'], input)).toMatchObject({
    code: 0,
    stdout: input,
    stderr: '',
  });
});

it('aep weida push reaches the server, which escapes control characters, and fails for an unknown path', async () => {
  expect((await weida('push', ['/jobs', 'a\u001bb'])).code).toBe(0);
  await server.output(/^a\\x1bb$/m);
  expect(await weida('push', ['/nothing', ''])).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('unknown-endpoint'),
  });
});

it('aep weida sub prints the publications that match its filter', async () => {
  const sub = aep.start(['weida', 'sub', socket, '/prices', 'px.*', '--count', '1']);
  await sub.output(/subscribed/);
  server.stdin.write('fx.usd 2\npx.eur 1 euro\n');
  expect(await sub.exit).toMatchObject({ code: 0, stdout: 'px.eur 1 euro\n' });
});

it('aep weida sub --queue prints an accepted message', async () => {
  expect((await weida('request', ['/orders', '7', '--topic', 'eu'])).stderr).toBe('accepted\n');
  expect(
    JSON.parse((await weida('sub', ['/orders', '--queue', '--count', '1', '--json'])).stdout),
  ).toEqual({ path: '/orders', topic: 'eu', payload: '7' });
});

it('aep weida serve says how many queued messages it loses at Ctrl-C', async () => {
  await weida('request', ['/orders', '7']);
  expect((await server.stop('SIGINT')).stderr).toContain('lost 1 message in /orders');
});

it('aep weida serve removes its socket at Ctrl-C, and a request then says what to do', async () => {
  expect([(await server.stop('SIGINT')).code, existsSync(socket)]).toEqual([0, false]);
  expect(await weida('request', ['/echo', 'hello', '--timeout', '1'])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('Start it'),
  });
});

it.each([
  ['request', '/echo'],
  ['push', '/jobs'],
])('aep weida %s waits for a server that is still starting', async (command, path) => {
  await server.stop('SIGINT');
  // The server starts once the first attempt has failed.
  const { setTimeout } = systemTimers;
  const failed = Promise.withResolvers<undefined>();
  using _timers = vi.spyOn(systemTimers, 'setTimeout').mockImplementation((callback, ms) => {
    failed.resolve(undefined);
    return setTimeout(callback, ms);
  });
  const sent = weida(command, [path, '-'], 'hello');
  await Promise.race([failed.promise, sent]);
  server = aep.start(SERVE);

  const { code, stdout } = await sent;
  expect(code).toBe(0);
  if (command === 'push') await server.output(/^hello$/m);
  else expect(stdout).toBe('hello');
});

it('aep weida serve and request take an address that ends in its path', async () => {
  const address = `${unixAddress(home.file('other.sock'))}/v1/echo`;
  const other = aep.start(['weida', 'serve', address, '--echo']);
  await other.output(/listening/);
  const reply = await aep.run(['weida', 'request', address, 'hello']);
  await other.stop();
  expect(reply).toMatchObject({ code: 0, stdout: 'hello' });
});

it('aep weida serve takes one path for each flag, even before the address', async () => {
  const address = unixAddress(home.file('several.sock'));
  const other = aep.start(['weida', 'serve', '--echo', '/a', `${address}/b`, '--echo']);
  await other.output(/listening/);
  const replies = await Promise.all(
    ['/a', '/b'].map((path) => aep.run(['weida', 'request', address, path, 'hello'])),
  );
  await other.stop();
  expect(replies).toMatchObject([{ stdout: 'hello' }, { stdout: 'hello' }]);
});

it('aep weida sub takes a filter after an address that ends in its path', async () => {
  const sub = aep.start(['weida', 'sub', `${unixAddress(socket)}/prices`, 'px.*', '--count', '1']);
  await sub.output(/subscribed/);
  server.stdin.write('fx.usd 2\npx.eur 1\n');
  expect(await sub.exit).toMatchObject({ code: 0, stdout: 'px.eur 1\n' });
});

it.each([
  ['request weida+pipe://app', 'the path is missing'],
  ['request weida+pipe://app /echo', 'the payload is missing'],
  ['push weida+pipe://app/jobs', 'the payload is missing'],
  ['push weida+pipe://app/jobs /jobs', 'already ends in the path /jobs'],
  ['push weida://[::1]:7443/jobs a b', 'use weida://[::1]:7443\n'],
  ['request weida+unix:///run/app.sock /echo hello', 'is not a weida address'],
  ['serve weida+inproc://app --echo', 'give each path once'],
  ['serve weida+inproc://app/a --echo /b', 'give each path once'],
  ['serve weida+inproc://app/a --echo --pull', 'give each path once'],
])("aep weida %s doesn't guess the path or the payload", async (command, message) => {
  expect(await aep.run(['weida', ...command.split(' ')])).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(message),
  });
});

describeQuic('aep weida over QUIC', () => {
  it('aep weida serve takes a push from the key that it pins, and from no other client', async () => {
    const key = home.file('client.pem');
    const fingerprint = (await aep.run(['weida', 'key', key])).stdout.trim();
    const flags = ['--pull', '/jobs', '--json', '--clients', fingerprint];
    const quic = aep.start(['weida', 'serve', 'weida://127.0.0.1:0', ...flags]);
    const [, address = ''] = await quic.output(/listening at (\S+)\n/);
    const push = (...args: string[]) => aep.run(['weida', 'push', address, '/jobs', ...args]);
    expect(await Promise.all([push('a', '--key', key), push('b')])).toMatchObject([
      { code: 0 },
      { code: 3, stderr: expect.stringContaining('untrusted') },
    ]);
    const { code, stdout } = await quic.stop('SIGINT');
    expect([code, JSON.parse(stdout)]).toMatchObject([0, { fingerprint, payload: 'a' }]);
  });
});

if (!hasQuic) {
  it('weida:// names the command that builds QUIC', async () => {
    const { stderr } = await aep.run(['weida', 'serve', 'weida://127.0.0.1:0', '--echo', '/echo']);
    expect(stderr).toContain('npm run build:quic');
  });
}

it("aep weida serve reports a line to publish that isn't UTF-8, and reads on", async () => {
  server.stdin.write(Buffer.from('menu café\n'.repeat(2), 'latin1'));
  await expect(server.output(/(?:skipped a line that isn't UTF-8[^]*){2}/)).resolves.not.toThrow();
});
