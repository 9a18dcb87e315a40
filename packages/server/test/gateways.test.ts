// What every client says when something in front of the endpoint answers in its place.
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';

import { discover, postEvents } from '@aepkit/binding-http/client';
import { readStream } from '@aepkit/binding-sse/client';
import { openSocket } from '@aepkit/binding-ws/client';
import { connect } from '@aepkit/client';
import { connect as connectHttp } from '@aepkit/client/http';
import { buildWire } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';

type Call = (url: string) => Promise<unknown>;

const token = 'secret-0123456789';
const first = (items: AsyncIterable<unknown>) => items[Symbol.asyncIterator]().next();

/** These follow redirects. */
const READERS: Record<string, Call> = {
  discover: (url) => discover(url, { token }),
  readStream: (url) => first(readStream(url, { token })),
  'an SSE subscription': (url) => first(connectHttp(url, { token }).subscribe()),
};
const SENDERS: Record<string, Call> = {
  postEvents: (url) => postEvents(url, buildWire()),
  openSocket: (url) => openSocket(new WebSocket(url), { role: 'emitter' }),
  'the HTTP client': (url) => connectHttp(url).send(buildWire()),
  async 'the WebSocket client'(url) {
    await using client = connect(url, { maxAttempts: 1 });
    await client.send(buildWire());
  },
};

async function listen(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const answering = (status: number, body = '', headers = {}) =>
  listen((_, response) => response.writeHead(status, headers).end(body));
const REFUSAL = JSON.stringify({ error: 'unauthorized', detail: 'its own reason' });

describe.each(Object.entries({ ...READERS, ...SENDERS }))('%s', (_, call) => {
  it('suggests a firewall for a 403 that gives no reason', async () => {
    await expect(call(await answering(403, '<h1>Forbidden</h1>'))).rejects.toThrow('firewall');
  });

  it("adds nothing to the endpoint's own reason for a 403", async () => {
    await expect(call(await answering(403, REFUSAL))).rejects.toThrow(/its own reason$/);
  });
});

it.each(Object.entries(SENDERS))('%s names a redirect', async (_, call) => {
  await expect(call(await answering(308, '', { location: '/new' }))).rejects.toThrow('redirect');
});

describe.each(Object.entries(READERS))('%s', (_, call) => {
  it('names the redirect that dropped its token', async () => {
    const origin = await answering(401, REFUSAL);
    const url = await answering(308, '', { location: `${origin}/new?secret` });
    await expect(call(url)).rejects.toThrow(`redirects to ${origin},`);
  });

  it("doesn't blame a redirect within the origin, which keeps the token", async () => {
    const url = await listen((request, response) => {
      response.writeHead(request.url === '/new' ? 401 : 308, { location: '/new' }).end(REFUSAL);
    });
    await expect(call(url)).rejects.toThrow(/its own reason$/);
  });
});
