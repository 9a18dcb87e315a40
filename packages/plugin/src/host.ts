import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';

import type { Access, Principal, Scope } from '@aepkit/access';
import type { Backend } from '@aepkit/binding';
import type { JsonValue } from '@aepkit/envelope';
import type { EventLog, Hub, Sharing } from '@aepkit/hub';
import type { RouteError } from '@aepkit/utils/http';
import type { Context, Hono } from 'hono';

import type { Ignored } from './ignored.js';
import type { Service } from './service.js';
import type { Notices, StateStore } from './state.js';

export interface RouteOptions {
  /**
   * Admits tokens that are restricted to their own sessions. The handler must then honor the
   * caller's `only.sender`: see `mayAccessSender` in `@aepkit/access`.
   * @defaultValue false
   */
  readonly obeysSenders?: boolean;
  /** @internal Admits every restricted token, for a route that reveals nothing of any session. */
  readonly admitsRestricted?: boolean;
}

/** The endpoint, as a plugin sees it. */
export interface Host {
  /** The endpoint's id. */
  readonly id: string;
  /** What a binding serves. It applies the endpoint's access rules and limits for you. */
  readonly backend: Backend;
  /**
   * Stores Events, and sends them to consumers. It enforces scopes and revoked tokens.
   *
   * Pass it the `Principal` from `access`, and it also enforces restrictions and session ownership.
   * One that you construct counts as a separate sender, unless it has `sender: OWNER` from
   * `@aepkit/access`. Show `connections()` only to callers who may read every session.
   */
  readonly hub: Hub;
  /** Authenticates callers, and enforces the rate limit. */
  readonly access: Access;
  readonly logger: Logger;
  /** Persists plugin state across restarts. */
  readonly state: StateStore;
  readonly notices: Notices;
  /** Report any input here that you accept and then don't store. */
  readonly ignored: Ignored;
  readonly store: HostStore;

  /**
   * Adds a route. Callers need `scope`, or with `open`, just an accepted Host and Origin. Other
   * methods get a 405.
   *
   * A `RouteError` thrown by `handle` becomes the response, and any other error is logged and
   * becomes a 500. Tokens restricted to certain agents, sessions or prefixes can only use `emit`
   * routes, where the hub checks each Event. The same goes for tokens limited to their own
   * sessions, unless you set `obeysSenders`.
   *
   * @throws TypeError if the path already has one of the methods
   */
  route(
    path: string,
    methods: readonly string[],
    scope: Scope | 'open',
    handle: RouteHandler,
    options?: RouteOptions,
  ): void;
  /** Mounts a Hono app under a path. The app must check its own callers with `access`. */
  mount(path: string, app: Hono): void;
  /**
   * Handles requests to upgrade to a protocol, such as `websocket`, at a path. The handler must
   * check its callers with `access`.
   * @throws TypeError if the path already has a handler
   */
  upgrade(path: string, protocol: string, handle: UpgradeHandler): void;
  /**
   * Registers a function that turns the errors it recognizes into responses, on every route.
   * @internal
   */
  mapErrors(map: (error: unknown) => RouteError | undefined): void;

  /**
   * Adds a member to `endpoints` in the discovery document (AEP-0003 §3.4). You can also call it
   * from `start`, once the port is known.
   *
   * @param reference a path that starts with `/`, or a full URL
   * @throws TypeError if the name is taken or the reference is invalid
   */
  advertise(name: string, reference: string): void;
  /**
   * Returns everything that has been advertised, for a document at `requestPath`. If a `public-url`
   * has a path, paths become relative references, which work both with and without the proxy.
   */
  endpoints(requestPath: string): Readonly<Record<string, string>>;
  /**
   * Adds a member to `capabilities.experimental`, in discovery and in `hello` (AEP-0003 §3.4, §4).
   * If `read` throws, the member is left out.
   *
   * @throws TypeError if the name is taken
   */
  announce(name: string, read: () => JsonValue): void;

  /**
   * Adds a metric to `GET /metrics`.
   *
   * @throws TypeError if the name is taken, or the name or label is invalid
   */
  metric(metric: Metric): void;

  /**
   * Provides a service to later plugins.
   *
   * @throws TypeError if the service isn't listed in the plugin's `provides`
   */
  provide<T>(service: Service<T>, value: NoInfer<T>): void;
}

/** Responds to a request that has the required scope. */
export type RouteHandler = (c: Context, principal: Principal) => Response | Promise<Response>;

/** Takes over a connection, like an `upgrade` listener on a Node server. */
export type UpgradeHandler = (
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
) => void | Promise<void>;

/** A log without the methods that add Events or gaps, which go through the hub. */
export type ReadableLog = Omit<EventLog, 'append' | 'missed' | 'shared'> & {
  readonly shared?: Omit<Sharing, 'createRouter'>;
};

/** A plugin's read-only view of the store. */
export interface HostStore {
  /** The log itself. Unlike the hub, it applies neither a token's restrictions nor its ceiling. */
  readonly events: ReadableLog;
}

/** A metric for Prometheus. If its name ends in `_total`, it is a counter, otherwise a gauge. */
export interface Metric {
  readonly name: string;
  readonly help: string;
  /** Name of the label, if `read` returns an object. Limit the number of its values. */
  readonly label?: string;
  /** Returns the value, or one for each value of `label`. `undefined` leaves the metric out. */
  read(): MetricValue | Promise<MetricValue>;
}

type MetricValue = number | Readonly<Record<string, number>> | undefined;

/** The endpoint's logger. Never log a token, a query string or an Event's content. */
export interface Logger {
  info(info: object, message: string): void;
  warn(info: object, message: string): void;
  error(info: object, message: string): void;
  debug(info: object, message: string): void;
}
