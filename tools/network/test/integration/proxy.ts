import { once } from 'node:events';
import { createServer, type IncomingMessage, request as forward } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';

import { onTestFinished } from 'vitest';

/** What a proxy does instead of forwarding: it answers with a page of its own, or never. */
export type Refusal =
  { readonly status: number; readonly headers?: Record<string, string> } | 'hang';

const formatHead = (line: string, headers: object): string =>
  [line, ...Object.entries(headers).map((header) => header.join(': ')), '', ''].join('\r\n');

/** Starts a reverse proxy for the length of a test. Set `refuse` to give it a habit. */
export async function startProxy(target: string) {
  const to = { host: '127.0.0.1', port: Number(new URL(target).port) };
  const sockets = new Set<Socket>();
  const server = createServer().on('connection', (socket) => {
    sockets.add(socket.on('error', () => undefined));
  });
  await once(server.listen(0, to.host), 'listening');
  const proxy = {
    url: `http://${to.host}:${(server.address() as AddressInfo).port}`,
    refusals: 0,
    refuse: undefined as ((request: IncomingMessage) => Refusal | undefined) | undefined,
    cut: () => sockets.forEach((socket) => socket.destroy()),
  };
  onTestFinished(() => {
    server.close();
    proxy.cut();
  });

  function decide(request: IncomingMessage): Refusal | undefined {
    const refusal = proxy.refuse?.(request);
    if (refusal !== undefined) proxy.refusals += 1;
    request.headers.host = `${to.host}:${to.port}`;
    return refusal;
  }

  server.on('request', (request, response) => {
    const refusal = decide(request);
    if (refusal === 'hang') return;
    if (refusal !== undefined) {
      response.writeHead(refusal.status, { 'content-type': 'text/html', ...refusal.headers });
      request.resume().on('end', () => response.end('<h1>Sorry</h1>'));
      return;
    }
    const { url: path, method, headers } = request;
    const onward = forward({ ...to, path, method, headers, agent: false }, (reply) => {
      response.writeHead(reply.statusCode!, reply.headers).flushHeaders();
      reply.on('error', () => response.destroy()).pipe(response);
    });
    request.pipe(onward.on('error', () => response.destroy()));
    response.on('close', () => onward.destroy());
  });

  server.on('upgrade', (request, socket) => {
    const refusal = decide(request);
    if (refusal === 'hang') return;
    if (refusal !== undefined) {
      socket.end(
        formatHead(`HTTP/1.1 ${refusal.status} Sorry`, { ...refusal.headers, 'content-length': 0 }),
      );
      return;
    }
    const onward = connect(to).on('error', () => socket.destroy());
    onward.write(formatHead(`GET ${request.url} HTTP/1.1`, request.headers));
    socket
      .on('close', () => onward.destroy())
      .pipe(onward)
      .pipe(socket);
  });
  return proxy;
}
