// `@aepkit/endpoint/testing`: plugin test helpers that work with any test runner.
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

import { OWNER, type Principal, type TokenEntry } from '@aepkit/access';
import { createSecret, tokenLine } from '@aepkit/access/internal';
import { ownerTokenFile, proveOwner, readOwnerToken } from '@aepkit/access/internal/owner-token';
import type { SettingSources } from '@aepkit/config';
import { dataSettings } from '@aepkit/config/internal';
import { type AepEvent, wireEvent } from '@aepkit/envelope';
import { memoryLog } from '@aepkit/hub';
import { definePlugin, type Host, type Logger, type Plugin, type Service } from '@aepkit/plugin';
import { isInstance, serial, Wakeup } from '@aepkit/utils';
import { replaceFile } from '@aepkit/utils/files';

import type { Store } from './definition.js';
import { type Endpoint, startEndpoint } from './start-endpoint.js';

export interface TestOptions {
  /**
   * Settings that differ from their defaults. Unless you pass `data`, the data folder is a
   * temporary one that `close` deletes.
   */
  readonly settings?: Readonly<Record<string, unknown>> | undefined;
  /** Other sources of settings, such as `config` for a settings file. */
  readonly sources?: Omit<SettingSources, 'options'> | undefined;
  /** @defaultValue an in-memory store */
  readonly store?: Store | undefined;
  /** @defaultValue no logging */
  readonly logger?: Logger | undefined;
}

/**
 * Who makes a request:
 *
 * - `owner` has every scope.
 * - `owner-file` has the token in the owner's file, which agents can read. It emits and observes.
 * - `anonymous` sends no token. As in any endpoint, it loses its rights once a token exists.
 * - An object such as `{ scopes: ['observe'] }` describes a token, which is created on first use.
 */
export type Caller =
  | 'owner'
  | 'owner-file'
  | 'anonymous'
  | (Omit<TokenEntry, 'name' | 'token'> & { readonly name?: string });

export interface CallOptions {
  /** @defaultValue 'owner' */
  readonly as?: Caller | undefined;
  /** Text and bytes are sent as they are, and anything else as JSON. */
  readonly body?: unknown;
  /** Names must be lowercase. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Drops the connection. */
  readonly signal?: AbortSignal | undefined;
}

/** A complete response. `body` is parsed if it is JSON, and text otherwise. */
export interface TestResponse<Body = unknown> {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Body;
}

export interface TestEndpoint extends Endpoint {
  /** What the plugins got in `setup`. */
  readonly host: Omit<Host, 'provide'>;
  /** The data folder. */
  readonly data: string;
  /** Every Event committed since the start, in order. */
  readonly events: readonly AepEvent[];
  /** Calls a route, such as `GET /hello?name=Ada`, through the real access checks. */
  call<Body = unknown>(route: string, options?: CallOptions): Promise<TestResponse<Body>>;
  /** Returns the headers that identify a caller, for use with another client. */
  authorize(caller: Caller): Promise<Record<string, string>>;
  /** Stores Events from `sender`, or else the owner, and resolves once they're committed. */
  emit(events: readonly AepEvent[], sender?: string): Promise<void>;
  /** Resolves with the first past or future Event that matches a type or predicate. */
  waitForEvent(match: string | ((event: AepEvent) => boolean)): Promise<AepEvent>;
  /** Changes live settings. Rejects if a plugin refuses them. */
  configure(changes: Readonly<Record<string, unknown>>): Promise<void>;
}

const MEMORY_STORE: Store = {
  settings: dataSettings,
  open: () => ({ id: 'test', events: memoryLog() }),
};

/**
 * Returns a plugin that provides `value` as a service. An object only needs the members that the
 * test uses.
 */
export function fakeService<T>(service: Service<T>, value: NoInfer<T | Partial<T>>): Plugin {
  return definePlugin({
    name: `fake ${service.name}`,
    provides: [service],
    setup(host) {
      host.provide(service, value as T);
    },
  });
}

/**
 * Starts plugins in a real endpoint, in this process and on a free loopback port. Nothing here
 * waits on a timer, so it works with fake timers.
 *
 * @throws the same errors as `startEndpoint`
 * @example
 * ```ts
 * await using endpoint = await startPlugins([fakeService(COUNTER, { add() {} }), hello]);
 * const { status } = await endpoint.call('GET /hello', { as: { scopes: ['emit'] } }); // 403
 * ```
 */
export async function startPlugins(
  plugins: readonly Plugin[],
  { settings = {}, sources, store = MEMORY_STORE, logger }: TestOptions = {},
): Promise<TestEndpoint> {
  const customData = typeof settings.data === 'string' ? settings.data : undefined;
  const data = customData ?? (await mkdtemp(join(tmpdir(), 'aep-test-')));
  const removeData = async (): Promise<void> => {
    if (customData === undefined) await rm(data, { recursive: true, force: true });
  };
  const files = { tokens: join(data, 'tokens'), ownerToken: ownerTokenFile(data) };
  const options: Record<string, unknown> = { port: 0, 'shutdown-ms': 0, ...settings, data };

  const events: AepEvent[] = [];
  const commits = new Wakeup();
  const open: Store['open'] = async (values, storeLog, allPlugins) => {
    const opened = await store.open(values, storeLog, allPlugins);
    opened.events.onCommit((batch) => {
      for (const { event } of batch.events) events.push(event);
      commits.wake();
    });
    return opened;
  };

  let host!: Host;
  const probe = definePlugin({
    name: 'test',
    setup(pluginHost) {
      host = pluginHost;
    },
  });
  const endpoint = await startEndpoint({
    role: 'collector',
    store: { ...store, tokenFiles: () => ({ ...files, skipsLocalKey: true }), open },
    plugins: [probe, ...plugins],
    sources: { ...sources, options },
    logger,
  }).catch(async (error: unknown) => {
    await removeData();
    throw error;
  });
  const authorize = createAuthorizer(endpoint, files);
  const close = (): Promise<void> => endpoint.close().finally(removeData);

  return {
    ...endpoint,
    host,
    data,
    events,
    authorize,
    async call<Body>(route: string, { as = 'owner', headers, ...rest }: CallOptions = {}) {
      const [method = '', path = ''] = route.split(/ (.*)/);
      const allHeaders = { ...(await authorize(as)), ...headers };
      return await send<Body>(method, `${endpoint.url}${path}`, { ...rest, headers: allHeaders });
    },
    async emit(batch, sender = OWNER) {
      const scopes = new Set(['emit'] as const);
      const principal: Principal = {
        name: 'test',
        sender,
        scopes,
        authenticated: true,
        isHook: true,
      };
      const wires = batch.map((event) => wireEvent(event));
      await host.hub.ingest(wires, { principal, via: 'adapter' });
    },
    async waitForEvent(match) {
      const predicate = typeof match === 'string' ? ({ type }: AepEvent) => type === match : match;
      for (;;) {
        const event = events.find(predicate);
        if (event !== undefined) return event;
        await commits.wait();
      }
    },
    async configure(changes) {
      const previous = Object.fromEntries(Object.keys(changes).map((key) => [key, options[key]]));
      const apply = (values: typeof changes): void => {
        for (const [key, value] of Object.entries(values)) {
          // A setting with `guardsAccess` refuses `undefined`.
          if (value === undefined) Reflect.deleteProperty(options, key);
          else options[key] = value;
        }
      };
      apply(changes);
      await endpoint.reload().catch((error: unknown) => {
        apply(previous);
        throw error;
      });
    },
    close,
    [Symbol.asyncDispose]: close,
  };
}

function createAuthorizer(
  endpoint: Endpoint,
  files: { readonly tokens: string; readonly ownerToken: string },
): TestEndpoint['authorize'] {
  const tokensByCaller = new Map<string, string | undefined>();
  const lines: string[] = [];
  const enqueue = serial();

  async function createToken(caller: Caller): Promise<string | undefined> {
    if (caller === 'anonymous') return undefined;
    if (caller === 'owner-file') return (await readOwnerToken(files.ownerToken))?.token;
    if (caller === 'owner') {
      const owner = await proveOwner(files.ownerToken, {
        async fetch(url, { method, headers }) {
          const { body } = await send(method, url, { headers });
          return { json: () => Promise.resolve(body) };
        },
      });
      return owner?.token;
    }
    const token = createSecret();
    lines.push(`${tokenLine({ name: `token-${lines.length + 1}`, ...caller, token })}\n`);
    await replaceFile(files.tokens, lines.join(''));
    await endpoint.reload();
    return token;
  }

  return (caller) =>
    enqueue(async () => {
      const key = JSON.stringify(caller);
      if (!tokensByCaller.has(key)) tokensByCaller.set(key, await createToken(caller));
      const token = tokensByCaller.get(key);
      return token === undefined ? {} : { authorization: `Bearer ${token}` };
    });
}

/** Uses `node:http`, because `fetch` stalls while timers are faked. */
async function send<Body>(
  method: string,
  url: string,
  { body, headers, signal }: CallOptions,
): Promise<TestResponse<Body>> {
  const isRaw = typeof body === 'string' || isInstance(body, Uint8Array);
  const type = body === undefined ? {} : { 'content-type': 'application/json' };
  const outgoing = request(url, { method, headers: { ...type, ...headers }, agent: false, signal });
  outgoing.end(isRaw ? body : JSON.stringify(body));

  const [response] = (await once(outgoing, 'response')) as [IncomingMessage];
  const content = await text(response);
  const isJson = content !== '' && /[/+]json\b/.test(response.headers['content-type'] ?? '');
  return {
    status: response.statusCode ?? 0,
    headers: response.headers,
    body: (isJson ? JSON.parse(content) : content) as Body,
  };
}
