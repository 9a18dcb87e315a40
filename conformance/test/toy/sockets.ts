// The WebSocket of the toy endpoint, with its roster and the routing of commands.
import { elementsOf, ignoreErrors, isObject, own } from '@aepkit/utils';
import type { WebSocket } from 'ws';

import type { Json } from './filter.js';
import { type Item, type Relay, type Subscriber, toItem } from './relay.js';
import type { Has } from './traits.js';

/** What a caller has shown. */
export type Caller = 'known' | 'anonymous' | 'refused';

interface Connection {
  readonly socket: WebSocket;
  readonly caller: Caller;
  readonly claims: Set<string>;
  readonly subscriptions: Map<unknown, Subscriber>;
  hello?: Json;
}

export const isCommand = ({ event }: Item): boolean =>
  /^control\.(?!accepted|rejected)/.test(String(event.type));

const send = ({ socket }: Connection, frame: Json): void => socket.send(JSON.stringify(frame));
const controlOf = ({ hello }: Connection): unknown => own(hello?.capabilities, 'control');

export class Sockets {
  readonly #has: Has;
  readonly #relay: Relay;
  readonly #capabilities: Json;
  readonly #connections = new Set<Connection>();
  readonly #routed = new Set<unknown>();

  constructor(has: Has, relay: Relay, capabilities: Json) {
    this.#has = has;
    this.#relay = relay;
    this.#capabilities = capabilities;
  }

  accept(socket: WebSocket, caller: Caller): void {
    const connection: Connection = { socket, caller, claims: new Set(), subscriptions: new Map() };
    this.#connections.add(connection);
    socket.on('error', () => undefined);
    socket.on('message', (data: Buffer, isBinary) => {
      if (!isBinary || this.#has('accepts binary messages')) this.#read(connection, String(data));
      else if (this.#has('stays open after a binary message')) {
        send(connection, { type: 'error', code: 'binary' });
      } else socket.close(1003);
    });
    socket.on('close', () => {
      for (const each of connection.subscriptions.values()) this.#relay.subscribers.delete(each);
      if (!this.#has('keeps claims after a disconnect')) this.#connections.delete(connection);
    });
  }

  /** Delivers a command, and returns the code of a refusal. */
  route(command: Item): string | undefined {
    const has = this.#has;
    const { id, type, session } = command.event;
    const emitters = [...this.#connections].filter(({ claims }) => claims.size > 0);
    const [target, rival] = emitters.filter(({ claims }) => claims.has(session));
    if (target === undefined) return 'no-route';
    if (rival !== undefined && !has('picks one of two claimants')) return 'ambiguous';
    if (this.#routed.has(id) && has('swallows a retried command')) return undefined;
    this.#routed.add(id);

    const accepts = elementsOf(own(controlOf(target), 'accepts'));
    const isRefused = !accepts.includes(String(type)) && !has('leaves accepts to the emitter');
    if (!isRefused || has('refuses a command and delivers it')) {
      const { text } = has('rewrites the source of commands')
        ? toItem({ ...command.event, source: 'aep://toy' })
        : command;
      for (const { socket } of has('sends commands to all emitters') ? emitters : [target]) {
        socket.send(text);
      }
    }
    if (!isRefused) return undefined;
    return has('refuses with the wrong code') ? 'no-route' : 'unsupported';
  }

  #read(connection: Connection, text: string): void {
    const message = ignoreErrors((): unknown => JSON.parse(text));
    if (message === null && this.#has('crashes on the frame null')) {
      for (const { socket } of this.#connections) socket.terminate();
    } else if (!isObject(message)) connection.socket.close(1007);
    else if (connection.hello === undefined) this.#greet(connection, message);
    else if (String(message.type).includes('.')) this.#event(connection, message, text);
    else this.#frame(connection, message);
  }

  #greet(connection: Connection, hello: Json): void {
    const has = this.#has;
    const refuse = (frame: Json): void => {
      send(connection, { type: 'error', ...frame });
      connection.socket.close();
    };
    if (connection.caller === 'refused') return refuse({ code: 'unauthorized' });
    if (hello.type !== 'hello') {
      return has('needs no hello')
        ? this.#frame(connection, hello)
        : refuse({ code: 'hello-required' });
    }
    if (![hello.versions].flat().includes('0.1') && !has('accepts any version in hello')) {
      return refuse({ code: 'version-unsupported', versions: ['0.1'] });
    }
    connection.hello = hello;
    const versions = has('answers with all offered versions') ? hello.versions : ['0.1'];
    const replay = has('states another buffer in hello') ? { replay: { buffer: 1 } } : {};
    const capabilities = { ...this.#capabilities, ...replay };
    send(connection, { type: 'hello', versions, role: 'both', capabilities });
  }

  #event(connection: Connection, message: Json, text: string): void {
    const has = this.#has;
    const item = has('does not validate on the WebSocket')
      ? toItem(message)
      : this.#relay.parse(text);
    if (item === undefined) return;
    if (!isCommand(item)) {
      connection.claims.add(item.event.session);
      this.#relay.ingest(item);
      return;
    }
    const isAllowed = connection.caller === 'known' || has('routes commands without a token');
    const code = isAllowed ? this.route(item) : 'unauthorized';
    if (code !== undefined) send(connection, { type: 'error', code, cause: message.id });
  }

  #frame(connection: Connection, frame: Json): void {
    const has = this.#has;
    const { type, id, t } = frame;
    if (type === 'pong') return;
    if (has('sends unknown frames and pings')) {
      send(connection, { type: 'weather', id });
      send(connection, { type: 'ping', t: { any: 'value' } });
    }
    if (type === 'subscribe') this.#subscribe(connection, frame);
    else if (type === 'roster') this.#roster(connection, id);
    else if (type === 'ping') {
      const pong = (): void =>
        send(connection, { type: 'pong', t: has('does not echo t') ? 0 : t });
      if (has('answers pings late')) setImmediate(pong);
      else pong();
    } else if (type === 'unsubscribe') {
      const subscriber = connection.subscriptions.get(id);
      if (!has('ignores unsubscribe')) this.#relay.subscribers.delete(subscriber!);
      send(connection, { type: 'unsubscribed', id });
    } else if (has('complains about unknown frames')) {
      send(connection, { type: 'error', code: 'unknown-frame' });
    }
  }

  #subscribe(connection: Connection, frame: Json): void {
    const has = this.#has;
    const { id } = frame;
    const { subscribers } = this.#relay;
    const request = this.#relay.check(frame);
    if (request === undefined) {
      const code = has('makes up its own error code') ? 'bad-request' : 'invalid-filter';
      send(connection, { type: 'error', id, code });
      if (has('closes after a bad subscribe')) connection.socket.close();
      return;
    }
    if (has('has one subscription per connection')) {
      for (const each of connection.subscriptions.values()) subscribers.delete(each);
    }
    const subscriber: Subscriber = {
      ...request,
      send: ({ text }) => connection.socket.send(text),
      exhausted: ({ session, ...earliest }) =>
        send(connection, { type: 'replay-exhausted', sub: id, session, earliest }),
    };
    connection.subscriptions.set(id, subscriber);
    subscribers.add(subscriber);
    send(connection, { type: 'subscribed', id });
    this.#relay.replay(subscriber);
  }

  #roster(connection: Connection, id: unknown): void {
    const has = this.#has;
    if (connection.hello?.role === 'emitter' && !has('shows the roster to emitters')) {
      send(connection, { type: 'error', id, code: 'unauthorized' });
      return;
    }
    const claims = [...this.#connections].flatMap((each) => {
      const declared = controlOf(each);
      const control = has('rewrites the control block')
        ? { accepts: own(declared, 'accepts') }
        : declared;
      const agent = own(each.hello?.identity, 'agent');
      return [...each.claims].map((session) => ({ session, agent, control }));
    });
    const merged = new Map(claims.map((entry) => [entry.session, entry]));
    const entries = has('merges claims') ? [...merged.values()] : claims;
    send(connection, { type: 'roster', id, entries });
  }
}
