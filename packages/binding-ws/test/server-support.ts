import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

import { Access, type AccessOptions, type Principal, type Scope } from '@aepkit/access';
import type { Backend, DeliveryBatch, Peer } from '@aepkit/binding';
import { toLimits } from '@aepkit/binding/internal';
import type { WireEvent } from '@aepkit/envelope';
import {
  type BackendOptions,
  createBackend,
  createHub,
  type Hub,
  type HubOptions,
  memoryLog,
} from '@aepkit/hub';
import { ReplayBuffer, type ReplayBufferOptions } from '@aepkit/replay-buffer';
import { type RawClient, rawClient, tick, upgradeRequest } from '@aepkit/testkit';
import { type FakeClock, fakeClock } from '@aepkit/testkit/fake-clock';
import { defined } from '@aepkit/utils';
import { type ClientOptions, WebSocket } from 'ws';

import { resolveBindingOptions, type ResolvedBindingOptions } from '../src/binding-options.js';
import { attachWebSocket } from '../src/index.js';
import { ServerConnection } from '../src/server-connection.js';
import { textFrame, wsEncoder } from '../src/text-frame.js';
import { WebSocketBinding } from '../src/web-socket-binding.js';
import type { Wire } from '../src/wire.js';

/** A parsed message. */
export type Said = Record<string, unknown> & { readonly type: string };

/** Tests also lower the limits that are not options. */
type TestOptions = Partial<ResolvedBindingOptions> & Partial<BackendOptions>;

function withLimits({ limits }: Backend, options: TestOptions = {}): ResolvedBindingOptions {
  return { ...resolveBindingOptions(options, limits.maxEventBytes), ...options };
}

export const TOKEN = 'a-token-of-the-test-0123456789abcdef';
export const BOTH = {
  type: 'hello',
  versions: ['0.1'],
  role: 'both',
  identity: { agent: 'a1', instance: 'i1' },
};
export const CONSUMER = { type: 'hello', versions: ['0.1'], role: 'consumer' };
export const EMITTER = {
  type: 'hello',
  versions: ['0.1'],
  role: 'emitter',
  identity: { agent: 'a1', instance: 'i1' },
};
const EVERYTHING: readonly Scope[] = ['emit', 'observe', 'control'];

export function principal(...scopes: readonly Scope[]): Principal {
  return {
    name: 'tester',
    scopes: new Set(scopes.length === 0 ? EVERYTHING : scopes),
    authenticated: true,
  };
}

/** Waits until queued callbacks have run. */
export async function settle(ticks = 4): Promise<void> {
  for (let i = 0; i < ticks; i++) await tick();
}

/**
 * Returns the payloads of server frames. Throws unless each is a complete text frame without mask.
 */
export function textsOf(bytes: Uint8Array): string[] {
  const texts: string[] = [];
  let at = 0;
  while (at < bytes.length) {
    const view = new DataView(bytes.buffer, bytes.byteOffset + at);
    if (view.getUint8(0) !== 0x81) {
      throw new Error(`not a whole text frame: ${String(view.getUint8(0))}`);
    }
    let length = view.getUint8(1);
    let header = 2;
    if (length === 126) {
      length = view.getUint16(2);
      header = 4;
    } else if (length === 127) {
      length = Number(view.getBigUint64(2));
      header = 10;
    }
    const payload = bytes.subarray(at + header, at + header + length);
    if (payload.length !== length) throw new Error('a frame is cut');
    texts.push(new TextDecoder('utf-8', { fatal: true }).decode(payload));
    at += header + length;
  }
  return texts;
}

/** A wire without a socket. */
class FakeWire implements Wire {
  readonly texts: string[] = [];
  closed: { readonly code: number; readonly reason: string } | undefined;
  destroyed = false;
  paused = false;
  pauses = 0;
  pings = 0;
  corks = 0;
  /** Number of writes without `cork`. */
  writes = 0;
  buffered = 0;
  unfinished: Wire['unfinished'];
  /** Whether bytes stay in the buffer. */
  stuck = false;

  send(text: string): void {
    this.#write(textFrame(text));
  }

  deliver(batch: DeliveryBatch): void {
    this.#write(batch.encoded(wsEncoder));
  }

  #write(bytes: Uint8Array): void {
    if (this.closed !== undefined || this.destroyed) return;
    this.texts.push(...textsOf(bytes));
    if (this.corks === 0) this.writes++;
    if (this.stuck) this.buffered += bytes.length;
  }

  cork(): void {
    this.corks++;
  }

  uncork(): void {
    this.corks--;
  }

  ping(): void {
    this.pings++;
  }

  pause(): void {
    this.paused = true;
    this.pauses++;
  }

  resume(): void {
    this.paused = false;
  }

  close(code: number, reason: string): void {
    this.closed ??= { code, reason };
  }

  destroy(): void {
    this.destroyed = true;
  }
}

export interface MachineOptions {
  readonly hub?: Hub;
  readonly hubOptions?: Partial<HubOptions>;
  readonly buffer?: Partial<ReplayBufferOptions>;
  readonly binding?: TestOptions;
  readonly principal?: Principal;
}

/** A peer and its connection, without sockets. */
export interface Machine {
  /** Probes the peer, as a router does. */
  probe(): void;
  readonly hub: Hub;
  readonly wire: FakeWire;
  readonly connection: ServerConnection;
  readonly clock: FakeClock;
  /** Number of calls of `opened` and `gone`. */
  readonly calls: { opened: number; closed: number };
  /** Sends messages in one tick, strings unchanged, and waits until they are handled. */
  say(...messages: readonly (string | object)[]): Promise<void>;
  /** Returns the messages received since the last call. */
  heard(): Said[];
  /** Sends Events to the hub from elsewhere. */
  emit(...events: readonly WireEvent[]): Promise<void>;
}

export function newHub(options: Pick<MachineOptions, 'hubOptions' | 'buffer'> = {}): Hub {
  return createHub({
    events: memoryLog(new ReplayBuffer({ ...options.buffer })),
    id: 'test',
    ...options.hubOptions,
  });
}

export async function machine(options: MachineOptions = {}): Promise<Machine> {
  const hub = options.hub ?? newHub(options);
  const clock = fakeClock();
  const wire = new FakeWire();
  const calls = { opened: 0, closed: 0 };
  const access = new Access({ host: '127.0.0.1', anonymousCeiling: 'metadata' });
  access.authenticate = () => options.principal ?? principal();
  const backend = createBackend({ hub, access, ...backendOptions(options.binding) });
  const caller = await backend.admit({ header: () => undefined, encrypted: false });
  let peer: Peer | undefined;
  const connection = new ServerConnection({
    wire,
    options: withLimits(backend, options.binding),
    describe: () => backend.describe(),
    connect(hello, sink) {
      peer = hello;
      return caller.connect(hello, sink);
    },
    report: (error) => void backend.reject('websocket', error, caller),
    opened: () => {
      calls.opened++;
    },
    closed: () => {
      calls.closed++;
    },
  });
  let heard = 0;
  return {
    hub,
    wire,
    connection,
    clock,
    calls,
    probe: () => peer?.probe?.(),
    async say(...messages) {
      for (const message of messages) {
        connection.alive();
        connection.receive(
          new TextEncoder().encode(typeof message === 'string' ? message : JSON.stringify(message)),
        );
      }
      await settle();
    },
    heard() {
      const texts = wire.texts.slice(heard);
      heard = wire.texts.length;
      return texts.map((text) => JSON.parse(text) as Said);
    },
    async emit(...events) {
      await hub.ingest(events, { principal: principal('emit'), via: 'post' });
      await settle();
    },
  };
}

/** A peer that has sent its `hello` and received the answer. */
export async function opened(
  options: MachineOptions & { readonly hello?: object } = {},
): Promise<Machine> {
  const made = await machine(options);
  await made.say(options.hello ?? BOTH);
  const [answer] = made.heard();
  if (answer?.type !== 'hello') throw new Error(`no hello: ${JSON.stringify(answer)}`);
  return made;
}

/** Returns the ids of the Events among received messages. */
export function ids(said: readonly Said[]): unknown[] {
  return said.flatMap((each) => (each.type.includes('.') ? [each.id] : []));
}

export interface EndpointOptions {
  readonly hub?: Partial<HubOptions>;
  readonly buffer?: Partial<ReplayBufferOptions>;
  readonly access?: Partial<AccessOptions>;
  readonly ws?: TestOptions;
  readonly path?: string;
}

/** A WebSocket client that records its messages. */
export interface Client {
  readonly ws: WebSocket;
  readonly said: Said[];
  /** The payloads of {@link said}. */
  readonly texts: string[];
  say(...messages: readonly (string | object | Uint8Array)[]): void;
  /** Waits for a matching message, now or later. Rejects if the connection closes first. */
  until(pass: (said: Said) => boolean): Promise<Said>;
  readonly closed: Promise<{ readonly code: number; readonly reason: string }>;
}

export interface Endpoint {
  readonly port: number;
  readonly url: string;
  readonly hub: Hub;
  readonly server: Server;
  readonly binding: WebSocketBinding;
  emit(...events: readonly WireEvent[]): Promise<void>;
  client(
    options?: ClientOptions & { readonly query?: string; readonly hello?: object },
  ): Promise<Client>;
  /** A TCP client after a complete upgrade. */
  raw(path?: string): Promise<RawClient>;
  close(): Promise<void>;
}

const open = new Set<() => Promise<void>>();

export async function endpoint(options: EndpointOptions = {}): Promise<Endpoint> {
  const hub = newHub({ hubOptions: { ...options.hub }, buffer: { ...options.buffer } });
  const access = new Access({ host: '127.0.0.1', anonymousCeiling: 'metadata', ...options.access });
  const backend = createBackend({ hub, access, ...backendOptions(options.ws) });
  const binding = new WebSocketBinding(backend, withLimits(backend, options.ws));
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  attachWebSocket(server, binding, options.path === undefined ? {} : { path: options.path });
  const { port } = server.address() as AddressInfo;
  const url = `ws://127.0.0.1:${String(port)}${options.path ?? '/socket'}`;
  const clients: WebSocket[] = [];
  const raws: RawClient[] = [];
  const close = async (): Promise<void> => {
    open.delete(close);
    await hub.close();
    for (const client of clients) client.terminate();
    for (const raw of raws) raw.destroy();
    await binding.close();
    server.close();
    server.closeAllConnections();
  };
  open.add(close);
  return {
    port,
    url,
    hub,
    server,
    binding,
    close,
    emit: async (...events) => {
      // The same sender as a client without a token.
      await hub.ingest(events, {
        principal: { ...principal('emit'), name: 'anonymous' },
        via: 'post',
      });
    },
    client: async ({ query = '', hello, ...wsOptions } = {}) => {
      const ws = new WebSocket(`${url}${query}`, wsOptions);
      clients.push(ws);
      const client = listen(ws);
      await once(ws, 'open');
      if (hello !== undefined) {
        client.say(hello);
        await client.until(({ type }) => type === 'hello');
      }
      return client;
    },
    raw: async (path) => {
      const raw = await rawClient(port);
      raws.push(raw);
      raw.write(upgradeRequest(path));
      await raw.until(/\r\n\r\n/);
      return raw;
    },
  };
}

/** Closes everything that a test left open. Call it in `afterEach`. */
export async function closeAll(): Promise<void> {
  for (const close of [...open]) await close();
}

function listen(ws: WebSocket): Client {
  const said: Said[] = [];
  const texts: string[] = [];
  const watchers = new Set<() => void>();
  let over = false;
  const changed = (): void => {
    for (const watcher of [...watchers]) watcher();
  };
  ws.on('message', (data: Buffer) => {
    texts.push(data.toString());
    said.push(JSON.parse(data.toString()) as Said);
    changed();
  });
  ws.on('error', () => undefined);
  const closed = new Promise<{ code: number; reason: string }>((resolve) => {
    ws.on('close', (code, reason) => {
      over = true;
      changed();
      resolve({ code, reason: reason.toString() });
    });
  });
  return {
    ws,
    said,
    texts,
    closed,
    say(...messages) {
      for (const message of messages) {
        ws.send(
          typeof message === 'string' || message instanceof Uint8Array
            ? message
            : JSON.stringify(message),
        );
      }
    },
    until: (pass) =>
      new Promise((resolve, reject) => {
        const look = (): void => {
          const found = said.find((each) => pass(each));
          if (found === undefined && !over) return;
          watchers.delete(look);
          if (found === undefined) {
            reject(new Error(`closed; heard ${JSON.stringify(said).slice(0, 2000)}`));
          } else resolve(found);
        };
        watchers.add(look);
        look();
      }),
  };
}

function backendOptions(options: TestOptions = {}) {
  const { hub, access, onRejected } = options;
  return { ...toLimits(options), ...defined({ hub, access, onRejected }) };
}
