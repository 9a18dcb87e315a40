// A small AEP endpoint, written from the clauses, that shares no server code with ours. Its traits
// switch on bugs that the checker has to catch, and quirks that checker and clients have to accept.
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text as readText } from 'node:stream/consumers';

import { ignoreErrors } from '@aepkit/utils';
import { WebSocketServer } from 'ws';

import type { Json } from './filter.js';
import { BUFFER, type Item, type Position, Relay, type Subscriber } from './relay.js';
import { type Caller, isCommand, Sockets } from './sockets.js';
import type { Has, Trait } from './traits.js';

export const TOKEN = 'toy-token-0123456789';

/** Starts an endpoint on a free port. Its `url` ends in a slash. */
export async function toyEndpoint(...traits: readonly Trait[]) {
  const has: Has = (trait) => traits.includes(trait);
  const prefix = has('sits behind a path prefix') ? '/aep' : '';
  const toy = new Toy(has, prefix);
  const server = createServer((request, response) => void toy.handle(request, response));
  const upgrades = new WebSocketServer({ noServer: true });
  server.on('upgrade', (request, socket, head) => {
    const caller = toy.identify(request, 'on the WebSocket');
    socket.on('error', () => undefined);
    if (toy.locate(request).pathname !== '/socket' || has('has no WebSocket')) {
      socket.end('HTTP/1.1 404 Not Found\r\n\r\n');
    } else if (caller === 'refused' && !has('refuses tokens after the upgrade')) {
      socket.end('HTTP/1.1 401 Unauthorized\r\n\r\n');
    } else {
      upgrades.handleUpgrade(request, socket, head, (each) => toy.sockets.accept(each, caller));
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  /** Cuts all connections, and goes on listening. */
  const cut = (): void => {
    server.closeAllConnections();
    for (const client of upgrades.clients) client.terminate();
  };
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${prefix}/`,
    relay: toy.relay,
    cut,
    [Symbol.dispose]: () => {
      server.close();
      cut();
    },
  };
}

function answer(response: ServerResponse, status: number, body?: Json): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}

class Toy {
  readonly relay: Relay;
  readonly sockets: Sockets;
  readonly #has: Has;
  readonly #prefix: string;
  readonly #discovery: Json;

  constructor(has: Has, prefix: string) {
    const replay = {
      buffer: has('states no buffer size') ? undefined : BUFFER,
      all: has('has no replay-all') ? undefined : true,
    };
    const capabilities = {
      replay: has('has no buffer') ? undefined : replay,
      roster: {},
      control: { accepts: [] },
    };
    this.#has = has;
    this.#prefix = prefix;
    this.relay = new Relay(has);
    this.sockets = new Sockets(has, this.relay, capabilities);
    this.#discovery = {
      aep: has('states its version as a string') ? '0.1' : ['0.1'],
      endpoints: {
        events: '/events',
        stream: has('has no SSE') ? undefined : '/stream',
        socket: has('has no WebSocket') ? undefined : '/socket',
      },
      capabilities,
    };
  }

  /** Returns the URL as a proxy would pass it on. */
  locate({ url = '' }: IncomingMessage): URL {
    const path = url.startsWith(this.#prefix) ? url.slice(this.#prefix.length) : '/elsewhere';
    return new URL(path, 'http://toy');
  }

  identify(request: IncomingMessage, where: 'for POST' | 'for SSE' | 'on the WebSocket'): Caller {
    const has = this.#has;
    const query = this.locate(request).searchParams.get('access_token');
    const token = request.headers.authorization?.slice('Bearer '.length) ?? query;
    if (token === null) {
      const isOpen =
        has(`needs no token ${where}`) ||
        has('lets anyone read and send') ||
        has('routes commands without a token');
      return isOpen ? 'anonymous' : 'refused';
    }
    const isAccepted =
      token === TOKEN ||
      has(`accepts any token ${where}`) ||
      (query !== null && has('accepts any access_token')) ||
      (token.startsWith(TOKEN) && has('compares only the start of a token'));
    return isAccepted ? 'known' : 'refused';
  }

  async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const has = this.#has;
    const url = this.locate(request);
    const route = `${request.method} ${url.pathname}`;
    const body = await readText(request).catch(() => '');
    if (this.identify(request, request.method === 'POST' ? 'for POST' : 'for SSE') === 'refused') {
      answer(response, 401, { detail: 'who\u001bare you?' });
    } else if (route === 'POST /events') {
      answer(response, ...this.#post(request, body));
    } else if (route === 'GET /stream' && !has('has no SSE')) {
      this.#stream(request, url.searchParams, response);
    } else {
      const isWellKnown = route === 'GET /.well-known/aep' && !has('has no well-known document');
      if (route === 'GET /events' || isWellKnown) answer(response, 200, this.#discovery);
      else answer(response, 404);
    }
  }

  #post({ headers }: IncomingMessage, body: string): [status: number, body?: Json] {
    const has = this.#has;
    if (headers['aep-version'] !== '0.1' && !has('ignores the version header')) {
      return [426, has('lists no versions with 426') ? {} : { versions: ['0.1'] }];
    }
    const isBatch = headers['content-type'] === 'application/x-ndjson';
    const isJson = headers['content-type'] === 'application/json';
    if (!isBatch && !isJson && !has('accepts any content type')) return [415];
    if (body === '{' && has('answers 500 to broken JSON')) return [500];
    const lines = isBatch ? body.split('\n').filter(Boolean) : [body];
    if (lines.length > 3 && has('takes only small batches')) return [413];
    return this.#admit(lines.map((line) => this.relay.parse(line)));
  }

  #admit(items: readonly (Item | undefined)[]): [status: number, body?: Json] {
    const has = this.#has;
    const valid = items.filter((item) => item !== undefined);
    const bad = items.indexOf(undefined);
    const store = (): void => {
      for (const item of has('reverses batches') ? valid.toReversed() : valid) {
        if (!isCommand(item)) this.relay.ingest(item);
        else if (has('routes posted commands')) this.sockets.route(item);
      }
    };
    if (bad === -1) {
      if (has('answers 202 before it stores')) setTimeout(store, 5);
      else store();
      return [202];
    }
    const isPartial = items.length > 1 && has('answers a mixed batch with 207');
    if (isPartial || has('keeps the start of a rejected batch')) store();
    // The specification names neither of these members.
    return isPartial
      ? [207, { lines: items.map((item) => item !== undefined) }]
      : [400, { error: 'invalid-event', detail: 'no', failedLine: bad }];
  }

  #stream(request: IncomingMessage, query: URLSearchParams, response: ServerResponse): void {
    const has = this.#has;
    const json = (text: string | null): unknown =>
      text === null ? undefined : (ignoreErrors((): unknown => JSON.parse(text)) ?? text);
    const filter = json(query.get('filter'));
    const from = json(query.get('from'));
    const last = this.#readLastEventId(request);
    const checked = this.relay.check({
      filter: filter === '{' && has('takes a broken filter for an empty one') ? {} : filter,
      from: has('prefers Last-Event-ID to from') ? (last ?? from) : (from ?? last),
      capture: query.get('capture') ?? undefined,
    });
    if (checked === undefined) {
      response.writeHead(422).end('bad request');
      return;
    }

    response.writeHead(200, { 'content-type': 'text/event-stream' });
    if (!has('sends headers with the first message')) response.flushHeaders();
    const newline = has('ends SSE lines with CRLF') ? '\r\n' : '\n';
    const write = (lines: string[]): void => void response.write([...lines, '', ''].join(newline));
    const subscriber: Subscriber = {
      ...checked,
      send: (item) => write(this.#fields(item)),
      exhausted: ({ session, epoch, seq }) =>
        write([`: replay-exhausted ${session} ${epoch}:${seq}`]),
    };
    this.relay.replay(subscriber);
    if (query.get('live') === '0') response.end();
    else this.relay.subscribers.add(subscriber);
    response.on('close', () => this.relay.subscribers.delete(subscriber));
  }

  #readLastEventId({ headers }: IncomingMessage): Position[] | undefined {
    const pattern = this.#has('splits Last-Event-ID from the left')
      ? /^(.+?):(\d+):(\d+)/
      : /^(.+):(\d+):(\d+)$/;
    const [, session, epoch, seq] = pattern.exec(String(headers['last-event-id'])) ?? [];
    if (session === undefined || this.#has('ignores Last-Event-ID')) return undefined;
    return [{ session, epoch: Number(epoch), seq: Number(seq) }];
  }

  #fields({ event, text }: Item): string[] {
    const has = this.#has;
    const epoch = has('always writes epoch 0 in ids') ? 0 : (event.epoch ?? 0);
    const hasId = 'seq' in event || has('gives agent-scoped Events an id');
    const data = has('writes data on several lines')
      ? text.split('\n')
      : [text.replaceAll('\n', '')];
    return [
      ...(hasId ? [`id:${event.session}:${epoch}:${event.seq}`] : []),
      ...data.map((line) => `data:${line}`),
      ...(has('writes no event field') ? [] : [`event:${String(event.type)}`]),
    ];
  }
}
