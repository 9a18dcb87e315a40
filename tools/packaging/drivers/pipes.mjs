// weida between processes over a Windows pipe. It runs in a folder in which `@aepkit/weida`,
// `@aepkit/cli` and `koffi` are installed. `--wine` skips what Wine doesn't enforce.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { createConnection, Socket } from 'node:net';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';

import { connect, serve } from '@aepkit/weida';
import { consume } from '@aepkit/weida/broker';
import koffi from 'koffi';

const isWine = process.argv.includes('--wine');
const REAL_WINDOWS = { skip: isWine && 'needs real Windows' };
const AEP = 'node_modules/@aepkit/cli/bin/aep.js';
const kernel = koffi.load('kernel32.dll');
const security = koffi.load('advapi32.dll');

const range = (length) => Array.from({ length }, (_, index) => index);
const sorted = (numbers) => numbers.toSorted((a, b) => a - b);
const newAddress = () => `weida+pipe://${randomUUID()}`;
const pathOf = (address, host = '.') => address.replace('weida+pipe://', `\\\\${host}\\pipe\\`);

function start(t, args, env) {
  const child = spawn(process.execPath, args, { env: { ...process.env, ...env } });
  const exited = once(child, 'exit').then(([code]) => code);
  t.after(() => child.kill());
  return { child, exited };
}

function client(t, address, options) {
  const peer = connect(address, options);
  t.after(() => peer.drain(0));
  return peer;
}

async function startServer(t, address = newAddress()) {
  const server = start(t, ['pipe-peer.mjs', 'serve', address], { UV_THREADPOOL_SIZE: '1' });
  server.child.stderr.pipe(process.stderr);
  const peer = client(t, address);
  const ask = async (path, value = 0) =>
    (await peer.request(path, value, { timeoutMs: 120_000 })).json();
  await ask('/echo');
  return { ...server, address, peer, ask };
}

async function takeJson(messages, count) {
  const values = [];
  for await (const message of messages) if (values.push(await message.json()) === count) break;
  return sorted(values);
}

/** Creates one instance of a pipe that belongs to `owner`, and that everyone can open. */
function createPipe(address, owner) {
  const parse = security.func(
    'int ConvertStringSecurityDescriptorToSecurityDescriptorW(str16, uint, _Out_ void **, void *)',
  );
  const create = kernel.func(
    'intptr_t CreateNamedPipeW(str16, uint, uint, uint, uint, uint, uint, void *)',
  );
  const descriptor = [null];
  assert.ok(parse(`O:${owner}D:(A;;FA;;;WD)`, 1, descriptor, null));
  const attributes = BigUint64Array.of(24n, descriptor[0], 0n);
  const DUPLEX_AND_OVERLAPPED = 0x4000_0003;
  const pipe = create(pathOf(address), DUPLEX_AND_OVERLAPPED, 0, 1, 4096, 4096, 0, attributes);
  return pipe === -1 ? undefined : pipe;
}

test('the server knows the user and process of its client [W-022]', async (t) => {
  const { sid, pid } = await (await startServer(t)).ask('/peer');
  assert.match(sid, /^S-1-/);
  assert.equal(pid, process.pid);
});

test('1,000 concurrent requests get their replies', async (t) => {
  const { ask } = await startServer(t);
  assert.deepEqual(await Promise.all(range(1000).map((id) => ask('/echo', id))), range(1000));
});

test('a large request is echoed while it is being sent', async (t) => {
  const { peer } = await startServer(t);
  const bytes = randomBytes(20_000_000);
  const reply = await peer.request('/echo', bytes);
  assert.ok(bytes.equals(await reply.bytes({ maxBytes: Infinity })));
});

test('close delivers the pushes that were awaited', async (t) => {
  const { address, ask } = await startServer(t);
  for (const round of range(10)) {
    const sender = connect(address);
    await Promise.all(range(50).map((id) => sender.push('/jobs', round * 50 + id)));
    await sender.close();
  }
  assert.deepEqual(sorted(await ask('/pushed')), range(500));
});

test('close rejects if the server stops before it has taken a push', async (t) => {
  const address = newAddress();
  const server = await serve(address, { endpointQueue: 1 });
  server.pull('/jobs');
  const sender = client(t, address);
  for (const id of range(3)) await sender.push('/jobs', id);
  await server.drain(0);
  await assert.rejects(sender.close(), /2 pushes/);
});

test('a blocked server keeps the pushes of a sender that has exited', async (t) => {
  const address = newAddress();
  const server = await serve(address, { onError: () => jobs.close() });
  t.after(() => server.close());
  const jobs = server.pull('/jobs');
  const { child } = start(t, ['pipe-peer.mjs', 'push', address]);
  await jobs.next();
  const SYNCHRONIZE = 0x10_0000;
  const sender = kernel.func('intptr_t OpenProcess(uint, int, uint)')(SYNCHRONIZE, 0, child.pid);
  child.stdin.write('go');
  assert.equal(kernel.func('uint WaitForSingleObject(intptr_t, uint)')(sender, 120_000), 0);
  assert.deepEqual(await takeJson(jobs, 9), range(10).slice(1));
});

test('a subscriber gets 200 publications', async (t) => {
  const { peer, ask } = await startServer(t);
  const subscription = peer.subscribe('/news', 'a');
  await subscription.ready;
  const [received] = await Promise.all([takeJson(subscription, 200), ask('/publish')]);
  assert.deepEqual(received, range(200));
});

test('a worker that stops settles its running job, and leaves the rest in the queue', async (t) => {
  const { peer, ask } = await startServer(t);
  for (const id of range(5)) await peer.request('/queue', id);
  const stopping = new AbortController();
  for await (const job of consume(peer, '/queue', { signal: stopping.signal })) {
    if ((await job.json()) === 2) stopping.abort();
    assert.ok(await job.processed());
  }
  const { waiting, unsettled } = await ask('/queued');
  assert.deepEqual([waiting, unsettled], [2, 0]);
});

test('a listening server leaves the thread pool free, and can exit', async (t) => {
  const { ask, exited } = await startServer(t);
  await ask('/stat');
  await assert.rejects(ask('/exit'));
  assert.equal(await exited, 7);
});

test('a closed server ends by itself, and its clients find the next one', async (t) => {
  const { address, ask, exited } = await startServer(t);
  await ask('/close');
  assert.equal(await exited, 0);
  await startServer(t, address);
  assert.equal(await ask('/echo', 1), 1);
});

test('a collector takes Events from its owner, and streams them back', async (t) => {
  const address = newAddress();
  const home = resolve(mkdtempSync('home-'));
  const env = { USERPROFILE: home, LOCALAPPDATA: home, APPDATA: home };
  // With a token file, an anonymous caller has no rights.
  const tokens = resolve(home, 'tokens');
  writeFileSync(tokens, `ci emit ${randomBytes(24).toString('hex')}\n`);
  const flags = ['--store', resolve(home, 'events'), '--token-file', tokens, '--weida', address];
  const { child } = start(t, [AEP, 'collector', '--port', '0', ...flags], env);
  for await (const line of createInterface({ input: child.stderr })) {
    if (line.includes('ready at')) break;
    t.diagnostic(line);
  }

  function aep(args, input) {
    const options = { env: { ...process.env, ...env }, input, encoding: 'utf8' };
    const { status, stdout, stderr } = spawnSync(process.execPath, [AEP, ...args], options);
    assert.equal(status, 0, stderr);
    return stdout;
  }
  const base = { aep: '0.1', type: 'x.shop.order.placed', source: 'app:shop', agent: 'shop' };
  const time = new Date().toISOString();
  const lines = range(50)
    .map((seq) => `${JSON.stringify({ ...base, time, id: `e${seq}`, session: 's1', seq })}\n`)
    .join('');
  aep(['emit', '-', '--url', address], lines);
  assert.equal(aep(['tail', '--url', address, '--no-follow', '--json']), lines);
});

test('a client refuses a pipe that has another owner [W-023]', async (t) => {
  const address = newAddress();
  // On Windows, only an administrator can give a pipe to the group of administrators.
  if (createPipe(address, 'BA') === undefined) return t.skip('needs an administrator');
  await assert.rejects(client(t, address).request('/echo'), /belongs to you/);
});

test('a client refuses a server that sends no chunks', async (t) => {
  const { sid } = await (await startServer(t)).ask('/peer');
  const address = newAddress();
  const pipe = createPipe(address, sid);
  const reply = client(t, address).request('/echo');
  // The client opens the pipe within this tick.
  await new Promise(setImmediate);
  const socket = new Socket({ fd: koffi.load(null).func('int uv_open_osfhandle(intptr_t)')(pipe) });
  t.after(() => socket.destroy());
  socket.write('W'.repeat(17));
  await assert.rejects(reply, { code: 'protocol-violation', message: /chunks/ });
});

test('a second server is refused a name that is taken', REAL_WINDOWS, async (t) => {
  const { address } = await startServer(t);
  await assert.rejects(
    serve(address).then((server) => server.close()),
    { code: 'unavailable' },
  );
});

test('a client that comes through the network is refused', REAL_WINDOWS, async (t) => {
  const socket = createConnection(pathOf((await startServer(t)).address, 'localhost'));
  t.after(() => socket.destroy());
  await assert.rejects(once(socket, 'connect'), { code: /EPERM|EACCES/ });
});

test('an anonymous client is refused', REAL_WINDOWS, async (t) => {
  const { address } = await startServer(t);
  const revert = security.func('int RevertToSelf()');
  const CURRENT_THREAD = -2;
  assert.ok(security.func('int ImpersonateAnonymousToken(intptr_t)')(CURRENT_THREAD));
  // Node.js opens the pipe before this returns.
  const socket = createConnection(pathOf(address));
  assert.ok(revert());
  t.after(() => socket.destroy());
  await assert.rejects(once(socket, 'connect'), { code: /EPERM|EACCES/ });
});
