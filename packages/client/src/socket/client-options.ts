import type { Identity, Role } from '@aepkit/binding';
import { assertOptions } from '@aepkit/binding/internal';
import type { EndpointHello, ErrorFrame, WebSocketConstructor } from '@aepkit/binding-ws/client';
import { SOCKET_LIMITS } from '@aepkit/binding-ws/internal/client';
import { type EventItem, type JsonObject, type WireEvent } from '@aepkit/envelope';
import { SUPPORTED_VERSIONS } from '@aepkit/envelope/internal';
import {
  backgroundTimers,
  checkOptionNames,
  type Optional,
  type OptionNames,
  type Resolved,
  resolveLimits,
  systemTimers,
  type Timers,
} from '@aepkit/utils';
import { bearer, requestHeaders } from '@aepkit/utils/http';

import { type Address, type AddressLookup, resolveTarget } from '../address.js';
import type { ClientOptions } from '../client.js';
import { consumerTransport } from '../http/consumer-transport.js';
import type { BatchOptions } from '../resume/batch-uploader.js';
import type { Closed, Rejected, ResumeItem } from '../resume/items.js';
import { NamedPlaces } from '../resume/named-places.js';
import { SEND_LIMITS } from '../resume/retry-policy.js';
import { routeUrl } from '../route-url.js';

/**
 * Why a connection ended.
 *
 * - `ended`: the endpoint closed it. `detail` is its reason, for example `slow-consumer` or
 *   `shutdown`.
 * - `cut`: the connection was lost.
 * - `no-response`: it could not be opened, or there was no `hello` in time.
 * - `silent`: nothing arrived for `idleTimeoutMs`, or no response within `requestTimeoutMs`.
 * - `unavailable`: the endpoint responded with 408, 425, 429, 5xx, or close code 1013.
 * - `protocol`: one side violated AEP-0003, for example with a binary message.
 * - `overrun`: Events arrived faster than you read them, and the socket cannot be paused. The
 *   client reconnects when there is space.
 */
export type SocketClosedReason =
  'ended' | 'cut' | 'no-response' | 'silent' | 'unavailable' | 'protocol' | 'overrun';

/** What a WebSocket subscription's `items()` yields. */
export type SocketItem = ResumeItem<SocketClosedReason>;

/** The status of the connection that `send`, `command` and `roster` share. */
export type SocketStatus =
  | { readonly type: 'open'; readonly endpoint: EndpointHello }
  | Closed<SocketClosedReason>
  | Rejected;

const CLIENT_LIMITS = {
  /**
   * Maximum bytes of unread Events per subscription, including 512 bytes of overhead for each.
   * @defaultValue 16 MiB
   */
  maxReceivedBytes: 16_777_216,
  /**
   * Maximum bytes of unsent and unconfirmed Events, including 512 bytes of overhead for each.
   * @defaultValue 16 MiB
   */
  maxQueuedBytes: 16_777_216,
  /**
   * Maximum bytes in flight. Further Events wait in the queue.
   * @defaultValue 1 MiB
   */
  maxUnconfirmedBytes: 1_048_576,
  /**
   * Maximum size of an outgoing Event in bytes.
   * @defaultValue 1 MiB, which is most endpoints' limit
   */
  maxEventBytes: 1_048_576,
};

const LIMITS: typeof SOCKET_LIMITS & typeof SEND_LIMITS & typeof CLIENT_LIMITS = {
  ...SOCKET_LIMITS,
  ...SEND_LIMITS,
  ...CLIENT_LIMITS,
};

/** Never log `url`: it contains the token if `tokenIn` is `query`. */
export interface SocketTarget {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Undefined if the runtime has none. */
  readonly webSocket: WebSocketConstructor | undefined;
}

/** Set a limit to `Infinity` to disable it. */
export interface SocketClientOptions
  extends ClientOptions, Pick<BatchOptions, 'onRetry'>, Optional<typeof LIMITS> {
  /**
   * How to send the token. `header` uses `Authorization: Bearer`, which needs a WebSocket that
   * supports headers, such as `ws`. `query` puts `access_token` in the URL, which is the only
   * option in browsers, but proxies may log it (AEP-0003 §8.1).
   * @defaultValue `header` in Node, `query` in browsers
   */
  readonly tokenIn?: 'header' | 'query' | undefined;
  /** @defaultValue `both` with an `identity.agent`, otherwise `consumer` */
  readonly role?: Role | undefined;
  /** Identifies this client. Emitters need an `agent`, and `instance` tells processes apart. */
  readonly identity?: Identity | undefined;
  /** Capabilities to declare: `emits`, `control` and others (AEP-0003 §4). */
  readonly capabilities?: JsonObject | undefined;
  /**
   * The protocol versions to offer, newest first.
   * @defaultValue those that `@aepkit/envelope` supports
   */
  readonly versions?: readonly string[] | undefined;
  /**
   * Receives commands that the endpoint delivers to this client as their target (AEP-0004 §4).
   * Its first failure is a warning on the console.
   */
  readonly onCommand?: ((command: WireEvent) => void) | undefined;
  /** Called when the sending connection's status changes. Exceptions are ignored. */
  readonly onStatus?: ((status: SocketStatus) => void) | undefined;
  /** Called if the endpoint rejects a command or an Event. Exceptions are ignored. */
  readonly onRejected?: ((frame: ErrorFrame & { readonly cause: string }) => void) | undefined;
  /**
   * Keeps reconnecting after a permanent rejection, in case someone fixes the configuration. The
   * status is then `closed`, with the reason `unavailable`.
   * @defaultValue false
   */
  readonly retryRejected?: boolean | undefined;
  /**
   * Lets the process exit while the client is connected or reconnecting. For an open socket, this
   * needs `ws` on Node or Deno.
   * @defaultValue false
   */
  readonly unref?: boolean | undefined;
  /** @defaultValue `ws` where it can be loaded, otherwise the runtime's own WebSocket */
  readonly webSocket?: WebSocketConstructor | undefined;
  /** @internal Lets a server that only passes Events on leave them in their bytes. */
  readonly proveMessage?: ((bytes: Uint8Array) => EventItem | undefined) | undefined;
}

const OPTIONS: OptionNames<SocketClientOptions> = {
  tokenIn: true,
  role: true,
  identity: true,
  capabilities: true,
  versions: true,
  onCommand: true,
  onStatus: true,
  onRejected: true,
  retryRejected: true,
  unref: true,
  webSocket: true,
  proveMessage: false,
  token: true,
  headers: true,
  signal: true,
  endpoints: true,
  onRetry: true,
  maxSeen: true,
  maxSessions: true,
  minBackoffMs: true,
  maxBackoffMs: true,
  ...LIMITS,
};

export type SocketClientSettings = SocketClientOptions &
  typeof LIMITS &
  Resolved<Pick<SocketClientOptions, 'role' | 'versions'>> & {
    readonly target: SocketTarget | (() => Promise<SocketTarget>);
    readonly timers: Timers;
    readonly names: NamedPlaces;
  };

/** `tokenIn` and `webSocket` get their browser defaults here. `index-node.ts` overrides both. */
export function resolveClientOptions(
  base: string | URL | AddressLookup,
  options: SocketClientOptions,
  loadWebSocket?: () => Promise<WebSocketConstructor | undefined>,
): SocketClientSettings {
  assertOptions('connect(url, { token })', options, [
    'onCommand',
    'onRejected',
    'onRetry',
    'onStatus',
  ]);
  checkOptionNames('connect', options, OPTIONS);
  const { versions = SUPPORTED_VERSIONS } = options;
  const limits = resolveLimits(options, LIMITS);
  const role = resolveRole(options);
  if (versions.length === 0) throw new RangeError('versions must not be empty');
  if (limits.pingIntervalMs > limits.idleTimeoutMs) {
    throw new RangeError('pingIntervalMs must not exceed idleTimeoutMs');
  }

  const baseTarget = resolveTarget(base, options, (address) => toTarget(address, options));
  const target =
    loadWebSocket === undefined || options.webSocket !== undefined
      ? baseTarget
      : async () => {
          const webSocket = await loadWebSocket();
          return {
            ...(typeof baseTarget === 'function' ? await baseTarget() : baseTarget),
            webSocket,
          };
        };
  const timers = options.unref === true ? backgroundTimers : systemTimers;
  const transport = consumerTransport({ ...options, url: base });
  const names = new NamedPlaces({ ...options, transport, timers });
  return { ...options, ...limits, target, role, versions, timers, names };
}

function toTarget({ url, token }: Address, options: SocketClientOptions): SocketTarget {
  const { WebSocket } = globalThis as { readonly WebSocket?: WebSocketConstructor };
  const { tokenIn = 'query', endpoints, webSocket = WebSocket } = options;
  // Validate the token even if it goes into the URL.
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
