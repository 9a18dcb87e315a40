import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import https from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import tls from 'node:tls';
import { inspect } from 'node:util';

import { connect } from '@aepkit/client';
import { createEmitter } from '@aepkit/emitter';
import { webSocketTransport } from '@aepkit/emitter/websocket';
import { openWebSocket, webSocketAcceptor } from '@aepkit/subscription-model/websocket';
import { buildWire } from '@aepkit/testkit';
import { selfSigned } from '@aepkit/testkit/self-signed';
import { expect, it, onTestFinished } from 'vitest';

const url = 'https://aep.invalid';
const token = 'secret-0123456789';
const ignore = () => undefined;

/** Starts a proxy, and points Node's global agent at it, as `NODE_USE_ENV_PROXY` does. */
async function startProxy() {
  const proxy = createServer().listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  const { globalAgent } = https;
  onTestFinished(() => {
    https.globalAgent = globalAgent;
    proxy.close();
  });
  const HTTPS_PROXY = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  https.globalAgent = new https.Agent({ proxyEnv: { HTTPS_PROXY } });
  return proxy;
}

/** Each starts to connect, and returns how to give up. */
const CLIENTS: Record<string, () => () => unknown> = {
  'the client'() {
    const client = connect(url, { token });
    client.roster().catch(ignore);
    return () => client.close();
  },
  'the emitter'() {
    const transport = webSocketTransport({ url, token });
    const emitter = createEmitter({ agent: 'test', transport, onError: ignore, onLoss: ignore });
    void emitter.session().then((session) => session.emit('session.started'));
    return () => emitter.close({ timeoutMs: 1 });
  },
  'the subscription model'() {
    const controller = new AbortController();
    openWebSocket(url, { token, signal: controller.signal }).catch(ignore);
    return () => controller.abort();
  },
};

it.each(Object.entries(CLIENTS))(
  '%s asks the proxy for a tunnel, and hangs up when it stops waiting',
  async (_, start) => {
    const proxy = await startProxy();
    const stop = start();
    const [request, socket] = (await once(proxy, 'connect')) as [IncomingMessage, Socket];
    expect(request.url).toBe('aep.invalid:443');
    expect(request.rawHeaders.join()).not.toContain(token);
    await Promise.all([once(socket.resume(), 'end'), stop()]);
    socket.end();
  },
);

it('the client names a proxy that refuses the tunnel', async () => {
  const proxy = await startProxy();
  proxy.on('connect', (_, socket) => socket.end('HTTP/1.1 403 Forbidden\r\n\r\n'));
  await using client = connect(url, { maxAttempts: 1 });
  await expect(client.send(buildWire())).rejects.toThrow('NO_PROXY');
});

it("a refused tunnel's error hides the proxy's password", async () => {
  const proxy = await startProxy();
  // Only older versions of Node quote the URL themselves, but all quote the status line.
  proxy.on('connect', (_, socket) => socket.end('HTTP/1.1 407 http://kim:hunter2@proxy\r\n\r\n'));
  const error = await openWebSocket(url).catch(inspect);
  expect(error).toContain('ERR_PROXY_TUNNEL');
  expect(error).not.toContain('hunter2');
});

it("a socket opens through a tunnel, but only with its own host's certificate", async () => {
  const pair = selfSigned('aep.invalid');
  const authorities = tls.getCACertificates();
  onTestFinished(() => tls.setDefaultCACertificates(authorities));
  tls.setDefaultCACertificates([pair.cert]);
  const server = https.createServer(pair).on('upgrade', (request, socket, head) => {
    webSocketAcceptor()(request, socket, head, ignore);
  });
  const proxy = await startProxy();
  proxy.on('connect', (_, socket) => {
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    server.emit('connection', socket);
  });

  const duplex = await openWebSocket(url);
  duplex.close();
  await expect(openWebSocket('wss://other.invalid')).rejects.toMatchObject({
    code: 'ERR_TLS_CERT_ALTNAME_INVALID',
  });
});
