import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

/** An error response for a route to return. */
export class Failure {
  readonly status: number;
  readonly body: object;

  constructor(status: number, body: object = { error: 'failed' }) {
    this.status = status;
    this.body = body;
  }
}

/** A request that changes something. */
interface Write {
  readonly route: string;
  readonly body: Readonly<Record<string, unknown>> | undefined;
}

/**
 * Starts a server that plays the API of a monitor. `routes` maps a method and path, such as
 * `GET /api/sessions`, to a function that returns the response. A string is sent as a stream of
 * server-sent events. Anything else gets a 404.
 */
export async function fakeApi(routes: Readonly<Record<string, () => object | string>>) {
  const writes: Write[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const route = `${request.method} ${request.url?.split('?')[0]}`;
      if (request.method !== 'GET') {
        writes.push({ route, body: body === '' ? undefined : (JSON.parse(body) as Write['body']) });
      }
      const result = routes[route]?.() ?? new Failure(404, { error: 'not-found' });
      if (typeof result === 'string') {
        response.writeHead(200, { 'content-type': 'text/event-stream' }).end(result);
        return;
      }
      const { status, body: json } =
        result instanceof Failure ? result : { status: 200, body: result };
      response.writeHead(status, { 'content-type': 'application/json' });
      response.end(JSON.stringify(json));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${port}`,
    port: String(port),
    writes,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
}
