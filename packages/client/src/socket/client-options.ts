import type { JsonObject, WireEvent } from '@aepkit/envelope';
import { SUPPORTED_VERSIONS } from '@aepkit/envelope/internal';
import type { ErrorFrame, HelloFrame, Identity, Role } from '@aepkit/envelope/wire';
import { backgroundTimers, resolveLimits, systemTimers, type Timers } from '@aepkit/utils';
import { bearer } from '@aepkit/utils/http';

import { type Address, type AddressLookup, resolveTarget } from '../address.js';
import type { ClientOptions } from '../client.js';
import { requestHeaders } from '../request-headers.js';
import type { BatchOptions } from '../resume/batch-uploader.js';
import type { Closed, Rejected, ResumeItem } from '../resume/items.js';
import { routeUrl } from '../route-url.js';
import type { WebSocketConstructor } from './client-socket.js';

/**
 * Why a connection ended.
 *
 * - `ended`: the endpoint closed it. `detail` is its reason, for example `slow-consumer` or
 *   `shutdown`.
 * - `cut`: the connection was lost.
 * - `no-response`: it could not be opened, or there was no `hello` in time.
 * - `silent`: nothing arrived for `idleTimeoutMs`.
 * - `unavailable`: the endpoint answered 408, 425, 429, 5xx, or close code 1013.
 * - `protocol`: one side violated AEP-0003, for example with a binary message.
 * - `overrun`: Events arrived faster than you read them, and the socket cannot be paused. The
 *   client reconnects when there is space.
 */
export type ClosedReason =
  'ended' | 'cut' | 'no-response' | 'silent' | 'unavailable' | 'protocol' | 'overrun';

/** An item of a subscription. */
export type SocketItem = ResumeItem<ClosedReason>;

/** The endpoint's `hello`, with the selected version (AEP-0003 §4). */
export type EndpointHello = HelloFrame & { readonly version: string };

/** State of the connection for sending and commands. */
export type SocketStatus =
  { readonly type: 'open'; readonly endpoint: EndpointHello } | Closed<ClosedReason> | Rejected;

/** Limits of a client, with defaults. */
const LIMITS = {
  /** Time for connecting, including the `hello` of the endpoint, in milliseconds. Default: 15 s. */
  connectTimeoutMs: 15_000,
  /** Time between two pings in milliseconds (AEP-0003 §3.5). Default: 30 s. */
  pingIntervalMs: 30_000,
  /**
   * Maximum silence of the endpoint in milliseconds. Then the client reconnects (AEP-0003 §3.5).
   * Default: 90 s.
   */
  idleTimeoutMs: 90_000,
  /** Time for the response to a `roster` request, in milliseconds. Default: 10 s. */
  requestTimeoutMs: 10_000,
  /**
   * Maximum size of received Events that you have not read yet, in bytes per subscription.
   * Each Event counts as its text plus 512 bytes of overhead. Default: 16 MiB.
   */
  maxReceivedBytes: 16_777_216,
  /**
   * Maximum size of Events that wait to be sent or confirmed, in bytes. Each Event counts as its
   * text plus 512 bytes of overhead. Default: 16 MiB.
   */
  maxQueuedBytes: 16_777_216,
  /**
   * Maximum size of Events that are sent but not confirmed yet, in bytes. Further Events wait in
   * the queue. Default: 1 MiB.
   */
  maxUnconfirmedBytes: 1_048_576,
  /** Maximum size of a sent Event in bytes. Default: 1 MiB, the limit of most endpoints. */
  maxEventBytes: 1_048_576,
  /** Maximum size of a received message in bytes. Default: 4 MiB. */
  maxMessageBytes: 4_194_304,
};

/**
 * URL and headers of a WebSocket. `url` contains the token if `tokenIn` is `query`, so never show
 * it.
 */
export interface SocketTarget {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Undefined if the runtime has none. */
  readonly webSocket: WebSocketConstructor | undefined;
}

/** Options of {@link connect}. `Infinity` turns a limit off. */
export interface SocketClientOptions
  extends ClientOptions, Pick<BatchOptions, 'onRetry'>, Partial<Readonly<typeof LIMITS>> {
  /** Maximum number of connections that one `send` tries. Default: no limit. */
  readonly maxAttempts?: number;
  /** Maximum time for the retries of one `send`, in milliseconds. Default: no limit. */
  readonly maxRetryMs?: number;
  /**
   * How to send the token. `header` means `Authorization: Bearer`, which requires a WebSocket with
   * headers, such as `ws`. `query` means `access_token` in the URL, the only way in browsers;
   * proxies may log URLs (AEP-0003 §8.1). Default: `header` in Node, `query` in browsers.
   */
  readonly tokenIn?: 'header' | 'query';
  /** Default: `both` with an `identity.agent`, otherwise `consumer`. */
  readonly role?: Role;
  /** Identity of this client. Emitters need `agent`. `instance` distinguishes processes. */
  readonly identity?: Identity;
  /** Capabilities to declare: `emits`, `control` and others (AEP-0003 §4). */
  readonly capabilities?: JsonObject;
  /** Offered versions, newest first. Default: those of `@aepkit/envelope`. */
  readonly versions?: readonly string[];
  /**
   * Receives commands that the endpoint delivers to this client as their target (AEP-0004 §4).
   * Exceptions are ignored.
   */
  readonly onCommand?: (command: WireEvent) => void;
  /** Called with the state of the connection for sending and commands. Exceptions are ignored. */
  readonly onStatus?: (status: SocketStatus) => void;
  /** Called if the endpoint rejects a command or an Event. Exceptions are ignored. */
  readonly onRejected?: (frame: ErrorFrame & { readonly cause: string }) => void;
  /**
   * Whether to reconnect after a permanent rejection, because someone may correct the
   * configuration. The status is then `closed` with the reason `unavailable`. Default: `false`.
   */
  readonly retryRejected?: boolean;
  /**
   * Lets the process exit while the client is connected or reconnecting. An open socket only allows
   * that with `ws` on Node or Deno. Default: `false`.
   */
  readonly unref?: boolean;
  /** Default: `ws` where it can be loaded, otherwise the runtime's own WebSocket. */
  readonly webSocket?: WebSocketConstructor;
}

/** Validated {@link SocketClientOptions} with defaults. */
export type SocketClientSettings = SocketClientOptions &
  typeof LIMITS &
  Required<Pick<SocketClientOptions, 'role' | 'versions' | 'maxAttempts' | 'maxRetryMs'>> & {
    readonly target: SocketTarget | (() => Promise<SocketTarget>);
    readonly timers: Timers;
  };

/**
 * Adds the defaults. Those of `tokenIn` and `webSocket` are for browsers: `index-node.ts` passes
 * its own. Throws `RangeError` or `TypeError` for invalid options.
 */
export function resolveClientOptions(
  base: string | URL | AddressLookup,
  options: SocketClientOptions,
  loadWebSocket?: () => Promise<WebSocketConstructor | undefined>,
): SocketClientSettings {
  const { versions = SUPPORTED_VERSIONS } = options;
  const limits = resolveLimits(options, { ...LIMITS, maxAttempts: Infinity, maxRetryMs: Infinity });
  const role = resolveRole(options);
  if (versions.length === 0) throw new RangeError('versions must not be empty');
  if (limits.pingIntervalMs > limits.idleTimeoutMs) {
    throw new RangeError('pingIntervalMs must not exceed idleTimeoutMs');
  }

  const given = resolveTarget(base, options, (address) => toTarget(address, options));
  const target =
    loadWebSocket === undefined || options.webSocket !== undefined
      ? given
      : async () => {
          const webSocket = await loadWebSocket();
          return { ...(typeof given === 'function' ? await given() : given), webSocket };
        };
  const timers = options.unref === true ? backgroundTimers : systemTimers;
  return { ...options, ...limits, target, role, versions, timers };
}

function toTarget({ url, token }: Address, options: SocketClientOptions): SocketTarget {
  const { WebSocket } = globalThis as { readonly WebSocket?: WebSocketConstructor };
  const { tokenIn = 'query', endpoints, webSocket = WebSocket } = options;
  // A malformed token throws, wherever it's sent.
  bearer(token);
  return {
    url: socketUrl(routeUrl(url, 'socket', endpoints), tokenIn === 'query' ? token : undefined),
    headers: requestHeaders({ ...options, token: tokenIn === 'query' ? undefined : token }),
    webSocket,
  };
}

function resolveRole(options: SocketClientOptions): Role {
  const agent = options.identity?.agent;
  const role = options.role ?? (agent === undefined ? 'consumer' : 'both');
  if (role !== 'consumer' && (agent ?? '') === '') {
    throw new TypeError(`role ${role} requires identity.agent`);
  }
  return role;
}

function socketUrl(url: URL, token: string | undefined): string {
  if (url.searchParams.has('access_token')) {
    throw new TypeError('url must not contain access_token. Use token instead');
  }
  if (token !== undefined) url.searchParams.set('access_token', token);
  return url.href.replace(/^http/, 'ws');
}
