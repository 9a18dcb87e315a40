// The bundled `aep` has its own copy of our packages, as it has for anyone's plugin.
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { fileURLToPath } from 'node:url';

import type { WireEvent } from '@aepkit/envelope';
import { launchNode, reservePort, selfSigned, tempDir } from '@aepkit/testkit';
import { type NatsOptions, startNats } from '@aepkit/testkit/nats';
import { needsNats, needsNatsCluster } from '@aepkit/testkit/stores';
import { expect, it, onTestFinished } from 'vitest';

import { createStream, PATIENT, post, readIds, TOKEN, wire } from './support.js';

const AEP = fileURLToPath(new URL('../../../../apps/cli/bin/aep.js', import.meta.url));
const PLUGIN = fileURLToPath(new URL('../..', import.meta.url));
const PASSWORD = 'a p@ss/word+%';

needsNats();

function aep(...args: string[]) {
  const program = launchNode(AEP, { args, env: { AEP_TOKEN: TOKEN } });
  onTestFinished(async () => void (await program.stop('SIGKILL')));
  return program;
}

const startCollector = (...args: string[]) =>
  startServer('collector', '--plugins', PLUGIN, ...args);

async function startServer(role: string, ...args: string[]) {
  const port = await reservePort();
  const server = aep(role, '--port', String(port), ...args);
  await server.output(/ready at/);
  const url = `http://127.0.0.1:${port}`;
  return { ...server, port, url, send: (event: WireEvent) => fetch(post(url, event)) };
}

async function serve(options: NatsOptions = {}) {
  const nats = await startNats(options);
  onTestFinished(() => nats.remove());
  return nats;
}

/** Sends each request, and each WebSocket, to the next port. */
async function startRoundRobin(ports: readonly number[]): Promise<string> {
  let turn = 0;
  const next = () => ({ host: '127.0.0.1', port: ports[(turn += 1) % ports.length]! });
  const proxy = createServer((incoming, outgoing) => {
    const { method, url: path, headers } = incoming;
    const upstream = request({ ...next(), method, path, headers, agent: false }, (response) => {
      outgoing.writeHead(response.statusCode!, response.headers).flushHeaders();
      response.on('error', () => outgoing.destroy()).pipe(outgoing);
    });
    outgoing.on('close', () => upstream.destroy());
    incoming.pipe(upstream.on('error', () => undefined));
  });
  proxy.on('upgrade', ({ url, headers }, socket) => {
    const upstream = connect(next()).on('error', () => socket.destroy());
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\r\n`);
    upstream.write(`GET ${url} HTTP/1.1\r\n${lines.join('')}\r\n`);
    socket.on('error', () => upstream.destroy());
    socket.pipe(upstream).pipe(socket);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => proxy.close().closeAllConnections());
  return `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}

it('two collectors on a cluster pass aep conformance through round robin, and exit', async () => {
  needsNatsCluster();
  const { url } = await serve({ servers: 3 });
  const collectors = await Promise.all([
    startCollector('--store', url),
    startCollector('--store', url),
  ]);
  const balancer = await startRoundRobin(collectors.map(({ port }) => port));
  const { code, stdout } = await aep('conformance', balancer, '--timeout', '30').exit;
  expect([code, stdout]).toEqual([0, expect.stringMatching(/2[89] passed/)]);

  const taken = await Promise.all(collectors.map((collector) => collector.stop()));
  expect(taken.map((exit) => exit.code)).toEqual([0, 0]);
});

it("passes on the log's refusals: 409 for a taken session, and 503 with the reason", async () => {
  const nats = await serve();
  const stream = createStream(nats);
  const collector = await startCollector('--store', stream.url);
  await (await stream.open()).append([wire('taken', 0)]);
  expect(await (await collector.send(wire('taken', 1))).text()).toContain('session-taken');

  await nats.members[0]?.kill();
  const refused = await collector.send(wire('s', 0));
  expect([refused.status, await refused.text()]).toEqual([503, expect.stringContaining('quorum')]);
  await nats.members[0]?.start();
  expect((await collector.send(wire('s', 0))).ok).toBe(true);
});

it('refuses a size limit that a single request could fill', async () => {
  const args = ['--plugins', PLUGIN, '--store', 'nats://127.0.0.1:1', '--nats-max-mb', '67'];
  const { stderr } = await aep('collector', '--port', '0', ...args).exit;
  expect(stderr).toContain('nats-max-mb must be at least 68');
});

it('a link continues after a restart, even beyond the window', async () => {
  const stream = createStream(await serve());
  const upstream = await startServer('relay');
  const dir = await tempDir();
  onTestFinished(dir.remove);
  writeFileSync(dir.file('token'), TOKEN, { mode: 0o600 });
  const link = ['--upstream', upstream.url, '--upstream-token-file', dir.file('token')];
  const start = () => startCollector('--store', stream.url, '--nats-window-mb', '1', ...link);
  const log = await stream.open({ windowBytes: 1_000_000 });
  const readLinked = async () => (await readIds(log)).filter((id) => id.startsWith('s-'));

  await upstream.send(wire('s', 0));
  const first = await start();
  await upstream.send(wire('s', 1));
  await expect.poll(readLinked, PATIENT).toEqual(['s-0', 's-1']);
  await first.stop();
  for (const seq of [0, 1, 2, 3]) {
    await log.append([wire('filler', seq, { data: { text: 'x'.repeat(500_000) } })]);
  }
  await upstream.send(wire('s', 2));
  await start();
  await expect.poll(readLinked, PATIENT).toEqual(['s-0', 's-1', 's-2']);
});

it('takes a password and certificates from files, and never prints a secret', async () => {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  const write = (name: string, text: string): string => {
    writeFileSync(dir.file(name), text, { mode: 0o600 });
    return dir.file(name);
  };
  const [server, client] = [selfSigned(), selfSigned('collector')];
  const [ca, cert] = [write('ca', server.cert), write('cert', client.cert)];
  const nats = await serve({
    config: `authorization { user: collector, password: "${PASSWORD}" }
      tls { cert_file: "${ca}", key_file: "${write('server-key', server.key)}", ca_file: "${cert}", verify: true }`,
  });
  const host = `localhost:${nats.members[0]?.port}`;
  const good = {
    '--store': `tls://collector@${host}`,
    '--store-password-file': write('password', `${PASSWORD}\n`),
    '--nats-ca-file': ca,
    '--nats-cert-file': cert,
    '--nats-key-file': write('key', client.key),
  };
  const collector = await startCollector(...Object.entries(good).flat());
  expect((await collector.send(wire('s', 0))).ok).toBe(true);

  const exits = [await collector.stop()];
  for (const [mistake, message] of [
    [{ '--store-password-file': write('wrong', 'wrong p@ss') }, 'Authorization Violation'],
    [{ '--nats-ca-file': cert }, 'certificate'],
    [{ '--store': `tls://collector:p@ss@${host}` }, 'Pass a password separately'],
  ] as const) {
    const args = Object.entries({ ...good, ...mistake }).flat();
    exits.push(await aep('collector', '--port', '0', '--plugins', PLUGIN, ...args).exit);
    expect(exits.at(-1)?.stderr).toContain(message);
  }
  expect(JSON.stringify(exits)).not.toMatch(/p@ss|PRIVATE KEY/);
});

it('says how far back its stream goes', async () => {
  const collector = await startCollector('--store', (await serve()).url);
  await collector.send(wire('s', 0, { time: new Date(7000).toISOString() }));
  await collector.send(wire('s', 1));
  const headers = { authorization: `Bearer ${TOKEN}` };
  const metrics = await (await fetch(`${collector.url}/metrics`, { headers })).text();
  expect(metrics).toContain('\naep_store_start_time_seconds 7\n');
});
