import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

import { vi } from 'vitest';

/** A POST, as a webhook or an ntfy server gets it. */
interface Received<Json> {
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
  readonly json: Json;
}

/** A server that records what is posted to it. `Json` is the shape of the bodies. */
export interface Receiver<Json = unknown> {
  readonly url: string;
  /** Statuses of the next responses. After them: 200. */
  readonly statuses: number[];
  /** Waits for the next POST. */
  next(): Promise<Received<Json>>;
  /** Waits for the next GET, and returns its open response. */
  nextStream(): Promise<ServerResponse>;
  close(): void;
}

/** Starts a {@link Receiver} on loopback. */
export async function startReceiver<Json = unknown>(): Promise<Receiver<Json>> {
  const posts: Received<Json>[] = [];
  const streams: ServerResponse[] = [];
  const statuses: number[] = [];
  const server = createServer((request, response) => {
    if (request.method === 'GET') {
      streams.push(response);
      return;
    }
    text(request).then(
      (body) => {
        posts.push({ headers: request.headers, body, json: JSON.parse(body) as Json });
        response.writeHead(statuses.shift() ?? 200, { location: '/elsewhere' }).end();
      },
      () => undefined,
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const patience = { timeout: 30_000, interval: 10 };
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    statuses,
    next: () => vi.waitUntil(() => posts.shift(), patience),
    nextStream: () => vi.waitUntil(() => streams.shift(), patience),
    close: () => server.close().closeAllConnections(),
  };
}
