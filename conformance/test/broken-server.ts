import { once } from 'node:events';
import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  request,
  type ServerResponse,
} from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

import { WebSocket, WebSocketServer } from 'ws';

/** A mistake that the author of a server could make. */
export interface Mistake {
  /** Changes a request before the server reads it. */
  readonly request?: (request: {
    readonly query: URLSearchParams;
    readonly headers: IncomingHttpHeaders;
    body: string;
  }) => unknown;
  readonly response?: (response: IncomingMessage) => unknown;
  /** Changes each line of a response. */
  readonly line?: (line: string) => string;
  /** Change the WebSocket messages that the server reads, and those that it writes. */
  readonly read?: (message: string) => string;
  readonly write?: (message: string) => string;
}

/** Starts a server that behaves like the one at `url`, except for one mistake. */
export async function brokenServer(
  url: string,
  mistake: Mistake,
): Promise<Disposable & { readonly url: string }> {
  const { line = String, read = String, write = String } = mistake;
  const forward = async (incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> => {
    const target = new URL(incoming.url ?? '', url);
    const parts = {
      query: target.searchParams,
      headers: incoming.headers,
      body: await text(incoming),
    };
    mistake.request?.(parts);
    delete parts.headers['content-length'];
    const sent = request(target, {
      method: incoming.method,
      headers: parts.headers,
      agent: false,
    }).end(parts.body);
    sent.on('error', () => outgoing.destroy());
    outgoing.on('close', () => sent.destroy());
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    mistake.response?.(response);
    outgoing.writeHead(response.statusCode ?? 500, {
      'content-type': response.headers['content-type'],
    });
    let rest = '';
    for await (const chunk of response.setEncoding('utf8')) {
      const lines = `${rest}${String(chunk)}`.split('\n');
      rest = lines.pop() ?? '';
      outgoing.write(lines.map((each) => `${line(each)}\n`).join(''));
    }
    outgoing.end(line(rest));
  };
  const server = createServer(
    (incoming, outgoing) => void forward(incoming, outgoing).catch(() => outgoing.destroy()),
  );
  new WebSocketServer({ server }).on('connection', (client, { headers: { authorization } }) => {
    const upstream = new WebSocket(`${url}/socket`, {
      headers: authorization === undefined ? {} : { authorization },
    });
    client.pause();
    upstream.on('open', () => client.resume());
    for (const [from, to, change] of [
      [client, upstream, read],
      [upstream, client, write],
    ] as const) {
      from.on('message', (data: Buffer) => to.send(change(data.toString())));
      from.on('close', () => to.close()).on('error', () => to.close());
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}
