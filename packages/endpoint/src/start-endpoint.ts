import type { IncomingMessage } from 'node:http';

import { type Access, requestInfo } from '@aepkit/access';
import { httpBinding, type HttpBindingOptions } from '@aepkit/binding-http/server';
import type { SavedPosition } from '@aepkit/binding-sse/client';
import { sseBinding } from '@aepkit/binding-sse/server';
import { endpointSettings, type EndpointValues, resolveSettings } from '@aepkit/config';
import type { EventLog, Hub, HubStats } from '@aepkit/hub';
import type { Hono } from 'hono';

import { endpointAccess } from './endpoint-access.js';
import { type EndpointHub, endpointHub, SOCKET_PATH } from './endpoint-hub.js';
import { type EndpointLog, SILENT_LOG } from './endpoint-log.js';
import { EndpointError, reason } from './errors.js';
import { listen, type Listening } from './listen.js';
import { localUrl, removeOwnerToken, writeOwnerToken } from './owner-token.js';
import { endpointRoutes, type ErrorReader, type Route } from './routes.js';
import { loadTls } from './tls.js';
import { OwnChain } from './upstream/chain.js';
import { Link, type LinkState } from './upstream/link.js';
import { loadUpstreams } from './upstream/load-upstreams.js';

/** Minimum number of sessions whose position a link remembers. */
const MIN_SESSIONS = 10_000;

/** Options for {@link startEndpoint}. */
export interface EndpointOptions {
  readonly role: 'collector' | 'relay';
  /** Settings that differ from their defaults. */
  readonly values?: Partial<EndpointValues>;
  /** Default: nothing is logged. */
  readonly log?: EndpointLog | undefined;
  /**
   * File for the owner's token. The endpoint creates one at each start. It gives the right `owner`, and without configured tokens only its owner
   * can send commands. Default: none.
   */
  readonly ownerTokenFile?: string | undefined;
  /** Opens the store. Called when the settings have been checked, so that a rejected one leaves no trace on disk. */
  readonly open: () => EndpointStore | Promise<EndpointStore>;
  /** Turns errors of the plug-ins into responses. */
  readonly readError?: ErrorReader;
}

/** Where an endpoint keeps Events, and what its program adds to it. */
export interface EndpointStore {
  /** Identity of the endpoint, for consumers and for endpoints that subscribe to it. */
  readonly id: string;
  readonly events: EventLog;
  /** Number of sessions that it stores. Links remember at least as many positions. Default 10,000. */
  readonly sessions?: number;
  /** Returns how far each session is stored, so that Events of upstreams do not arrive again after a restart. Default: nothing is stored. */
  readonly positions?: () => Promise<readonly SavedPosition[]>;
  /** In the order in which they start. They close in reverse. Default: none. */
  readonly plugins?: readonly Plugin[];
  /** Rejects if Events cannot be read. `GET /healthz` calls it. */
  readonly check?: () => Promise<unknown>;
  /** Called after the last commit. */
  readonly close?: () => Promise<void>;
}

/** Adds something to an endpoint: routes, and work that runs while it serves. Called once, before the endpoint listens. */
export type Plugin = (endpoint: EndpointContext) => Lifecycle | undefined;

/** The endpoint, as its plug-ins see it. */
export interface EndpointContext {
  readonly id: string;
  readonly hub: Hub;
  readonly access: Access;
  readonly log: EndpointLog;
  readonly route: Route;
  /** For routes that a binding makes. */
  readonly app: Hono;
  /** Options of the binding that serves `POST /events`. */
  readonly http: HttpBindingOptions;
}

/** Start and end of the work of a plug-in. */
export interface Lifecycle {
  /** Called when the endpoint listens. If it rejects, the endpoint does not start. */
  readonly start?: (url: string) => void | Promise<void>;
  /** Called first when the endpoint ends: consumers are still connected and Events can be stored. Must not reject. */
  readonly close?: () => void | Promise<void>;
  /** Called when a browser has a service worker for this address. Only another program can have installed it, while this one was not running. */
  readonly foreignWorker?: () => Promise<void>;
}

/** An endpoint that serves. */
export interface Endpoint {
  /** Base URL, with the port that was taken. */
  readonly url: string;
  readonly port: number;
  /** Its identity, stated to consumers. */
  readonly id: string;
  stats(): HubStats;
  /** State of the link to each upstream, by URL. */
  upstreams(): ReadonlyMap<string, LinkState>;
  /** Closes the plug-ins, ends the streams of consumers, commits what was accepted, closes the store. Settles within `shutdown-ms` and a moment. */
  close(): Promise<void>;
}

/**
 * Starts an endpoint: access, hub, bindings, links to upstreams, health check and plug-ins on one port.
 *
 * @throws EndpointError, AccessConfigError, and what `open` and the plug-ins throw. Nothing runs then.
 */
export async function startEndpoint({ role, values: given, log = SILENT_LOG, ownerTokenFile, open, readError }: EndpointOptions): Promise<Endpoint> {
  const values = { ...resolveSettings(endpointSettings).values, ...given };
  const tls = await loadTls(values['tls-cert'], values['tls-key']);
  const upstreams = await loadUpstreams(values);
  const { access, ownerToken, authenticates } = await endpointAccess({ values, tls: tls !== undefined, owner: ownerTokenFile !== undefined });
  const { id, events, sessions = 0, positions, plugins = [], check, close: closeStore } = await open();
  const started: Lifecycle[] = [];
  let serving: EndpointHub | undefined;
  let listening: Listening | undefined;
  let links: readonly Link[] = [];
  const end = async (): Promise<void> => {
    await Promise.all(links.map((link) => link.close()));
    for (const plugin of started.toReversed()) await plugin.close?.();
    const drained = listening?.drain();
    // Consumers get their notice first, then accepted Events are committed, then the store closes.
    await serving?.hub.close('shutdown');
    const closed = serving?.socket.close();
    await closeStore?.();
    const timer = setTimeout(() => listening?.destroy(), values['shutdown-ms']);
    await Promise.all([drained, closed]);
    clearTimeout(timer);
  };
  try {
    const chain = new OwnChain(id);
    const { hub, socket } = (serving = endpointHub({ chain, role, events, access, authenticates, values, log }));
    const onError = (error: unknown): void => {
      log.error({ err: error }, 'a request failed');
    };
    const onRefusal = (refusal: object): void => {
      log.debug({ refusal }, 'a request was rejected');
    };
    const { app, route } = endpointRoutes({ access, socket: SOCKET_PATH, check, readError, onError });
    const http: HttpBindingOptions = {
      hub,
      access,
      endpoints: { events: '/events', stream: '/stream', socket: SOCKET_PATH },
      maxEventBytes: values['max-event-bytes'],
      maxBodyBytes: values['max-body-bytes'],
      maxLines: values['max-batch'],
      onRefusal,
    };
    app.route('/', httpBinding(http));
    app.route('/', sseBinding({ hub, access, heartbeatMs: values['heartbeat-ms'], onRefusal }));
    const running = [ownerTokenKeeper(ownerTokenFile, ownerToken), ...plugins.map((plugin) => plugin({ id, hub, access, log, route, app, http }))];
    const onForeignWorker = async (request: IncomingMessage): Promise<void> => {
      access.checkOrigin(requestInfo(request));
      for (const plugin of started) await plugin.foreignWorker?.();
    };
    listening = await listen({ onForeignWorker, app, host: values.host, port: values.port, tls, sockets: { [SOCKET_PATH]: socket }, onError });
    for (const plugin of running) {
      if (plugin === undefined) continue;
      started.push(plugin);
      await plugin.start?.(listening.url);
    }
    const stored = upstreams.length === 0 ? [] : ((await positions?.()) ?? []);
    links = upstreams.map((upstream) => new Link({ upstream, chain, hub, log, positions: stored, maxSessions: Math.max(MIN_SESSIONS, sessions) }));
    const { url, port } = listening;
    let closing: Promise<void> | undefined;
    return { url, port, id, stats: () => hub.stats(), upstreams: () => new Map(links.map((link) => [link.url, link.state])), close: () => (closing ??= end()) };
  } catch (error) {
    await end();
    throw error;
  }
}

/** Keeps the owner's token in a file while the endpoint runs, where the owner's other programs find it. */
function ownerTokenKeeper(file: string | undefined, token: string | undefined): Lifecycle | undefined {
  if (file === undefined || token === undefined) return undefined;
  return {
    async start(url) {
      try {
        await writeOwnerToken(file, { url: localUrl(url), token, pid: process.pid });
      } catch (error) {
        throw new EndpointError('owner-token-unusable', `cannot write the token of the owner to ${file}: ${reason(error)}`, { cause: error });
      }
    },
    close: () => removeOwnerToken(file, token),
  };
}
