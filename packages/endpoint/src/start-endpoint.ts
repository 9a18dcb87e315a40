import type { IncomingMessage } from 'node:http';

import { type Access, isLocal, requestInfo } from '@aepkit/access';
import {
  createOwnerToken,
  localUrl,
  removeOwnerToken,
  writeOwnerToken,
} from '@aepkit/access/owner-token';
import { httpBinding, type HttpBindingOptions } from '@aepkit/binding-http/server';
import type { SavedPosition } from '@aepkit/binding-sse/client';
import { sseBinding } from '@aepkit/binding-sse/server';
import { endpointSettings, type EndpointValues, resolveSettings } from '@aepkit/config';
import type { Hub, HubStats } from '@aepkit/hub';
import type { Hono } from 'hono';

import { EndpointAccess, parseTokens, readTokenFile } from './endpoint-access.js';
import { type EndpointEvents, EndpointHub } from './endpoint-hub.js';
import { explained } from './errors.js';
import { type ErrorReader, json } from './http-statuses.js';
import { Watermarks, type WatermarkValues } from './limits.js';
import { listen, type Listening, loadTls } from './listen.js';
import { type EndpointLog, SILENT_LOG } from './log.js';
import { endpointRoutes, type Route, SOCKET_PATH } from './routes.js';
import { createUpkeep } from './upkeep.js';
import { OwnChain } from './upstream/chain.js';
import { Link, type LinkState } from './upstream/link.js';
import { loadUpstreams } from './upstream/load-upstreams.js';

/** Minimum number of sessions whose position a link to an upstream remembers. */
const MIN_SESSIONS = 10_000;
/** Time between two runs of the work in `upkeep.ts`, in milliseconds. */
const UPKEEP_MS = 1000;

/** Settings that {@link Endpoint.reload} applies. */
export const RELOADED_KEYS = ['token', 'rate-limit', 'max-memory-mb', 'min-free-mb'] as const;

/** Options for {@link startEndpoint}. */
export interface EndpointOptions {
  readonly role: 'collector' | 'relay';
  /** Settings that differ from their defaults. */
  readonly values?: Partial<EndpointValues & WatermarkValues>;
  /**
   * File of tokens if the setting `token-file` names none. The file may be missing. Default: none.
   */
  readonly tokenFile?: string;
  /** Default: nothing is logged. */
  readonly log?: EndpointLog | undefined;
  /**
   * File for the owner's token. The endpoint creates a new token at each start, with all rights,
   * `owner` included. If no other tokens are configured, only this one can send commands. Default:
   * none.
   */
  readonly ownerTokenFile?: string | undefined;
  /**
   * Opens the store. Called when the settings have been checked, so that an invalid setting leaves
   * no trace on disk.
   */
  readonly open: () => EndpointStore | Promise<EndpointStore>;
  /** Turns errors of the plug-ins into responses. */
  readonly readError?: ErrorReader;
}

/** Where an endpoint keeps Events, and what its program adds to it. */
export interface EndpointStore {
  /** Identity of the endpoint, for consumers and for endpoints that subscribe to it. */
  readonly id: string;
  readonly events: EndpointEvents;
  /**
   * Number of sessions that it stores. Links remember at least as many positions. Default 10,000.
   */
  readonly sessions?: number;
  /**
   * Returns how far each session is stored, so that Events of upstreams do not arrive again after a
   * restart. Default: nothing is stored.
   */
  readonly positions?: () => Promise<readonly SavedPosition[]>;
  /** In the order in which they start. They close in reverse. Default: none. */
  readonly plugins?: readonly Plugin[];
  /** Rejects if Events cannot be read. The health checks call it. */
  readonly check?: () => Promise<unknown>;
  /** Returns the size of the store on disk, for `GET /metrics`. */
  readonly bytes?: () => Promise<number>;
  /** Called after the last commit. */
  readonly close?: () => Promise<void>;
}

/**
 * Adds something to an endpoint: routes, and work that runs while it serves. Called once, before
 * the endpoint listens.
 */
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
  /**
   * Called first when the endpoint ends: consumers are still connected and Events can be stored.
   * Must not reject.
   */
  readonly close?: () => void | Promise<void>;
  /**
   * Called when a browser on this machine has a service worker for this address. Only another
   * program can have installed it, while this one was not running.
   */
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
  /**
   * Applies new values of `token`, `rate-limit`, `max-memory-mb` and `min-free-mb`, and reads
   * tokens and TLS files now. Logs errors and never rejects.
   */
  reload(values?: EndpointOptions['values']): Promise<void>;
  /**
   * Closes the plug-ins, ends the streams of consumers, commits what was accepted, closes the
   * store. Cuts open connections `shutdown-ms` after that.
   */
  close(): Promise<void>;
}

/**
 * Starts an endpoint: access, hub, bindings, links to upstreams, health check and plug-ins on one
 * port.
 *
 * @throws EndpointError, AccessConfigError, and what `open` and the plug-ins throw. Nothing runs
 *   then.
 */
export async function startEndpoint(options: EndpointOptions): Promise<Endpoint> {
  const { role, log = SILENT_LOG, ownerTokenFile } = options;
  // All parts share this object, so they see what `reload` changes.
  const values = { ...resolveSettings(endpointSettings).values, ...options.values };
  const tls = await loadTls(values['tls-cert'], values['tls-key']);
  const upstreams = await loadUpstreams(values);
  const tokenFile = values['token-file'] ?? options.tokenFile;
  const tokenText = await readTokenFile(tokenFile, {
    mayBeMissing: values['token-file'] === undefined,
  });
  const ownerKey = ownerTokenFile === undefined ? undefined : createOwnerToken();
  // Watches disk and memory, so that the endpoint rejects Events before either is full.
  const watermarks = new Watermarks(values, log);
  const access = new EndpointAccess(
    values,
    parseTokens(tokenText, values.token),
    ownerKey,
    watermarks,
  );
  const parts = { values, access, watermarks, log };
  const store = await options.open();
  const { id, events, check } = store;
  // `end` also runs after a start that has failed halfway, so each of these may be missing.
  const started: Lifecycle[] = [];
  let serving: EndpointHub | undefined;
  let listening: Listening | undefined;
  let links: readonly Link[] = [];
  const linkStates = (): ReadonlyMap<string, LinkState> =>
    new Map(links.map((link) => [link.url, link.state]));
  const onError = (error: unknown): void => log.error({ err: error }, 'a request failed');
  const onForeignWorker = async (request: IncomingMessage): Promise<void> => {
    access.checkOrigin(requestInfo(request));
    // The collector's plug-in reacts by signing all browsers out. The request needs no token, so
    // only requests from this machine count.
    if (!isLocal(requestInfo(request))) return;
    for (const plugin of started) await plugin.foreignWorker?.();
  };
  const end = async (): Promise<void> => {
    if (serving !== undefined) serving.state = 'stopping';
    await Promise.all(links.map((link) => link.close()));
    for (const plugin of started.toReversed()) await plugin.close?.();
    const drained = listening?.drain();
    // Consumers get their notice first, then accepted Events are committed, then the store closes.
    await serving?.close('shutdown');
    const closed = serving?.socket.close();
    await store.close?.();
    const timer = setTimeout(() => listening?.destroy(), values['shutdown-ms']);
    await Promise.all([drained, closed]);
    clearTimeout(timer);
  };
  try {
    const chain = new OwnChain(id);
    await watermarks.measure();
    // A token file counts even if it is missing, since tokens can be added while the endpoint runs.
    const authenticates = (values.token ?? tokenFile ?? ownerKey) !== undefined;
    const hub = (serving = new EndpointHub({ ...parts, chain, role, events, authenticates }));
    const { app, route } = endpointRoutes({
      access,
      check,
      problem: () => hub.problem,
      readError: options.readError,
      onError,
    });
    // A replay has to contain what another collector on the same log has just acknowledged.
    if (events.sync !== undefined) {
      app.use('/stream', async (_c, next) => events.sync?.().then(next));
    }
    const http = addBindings({ app, hub, access, log }, values);
    let metrics: (() => Promise<Response>) | undefined;
    route('/metrics', ['GET'], 'metrics', async () => {
      const { createMetrics } = await import('./metrics.js');
      metrics ??= createMetrics({
        hub,
        watermarks,
        upstreams: linkStates,
        storeBytes: store.bytes,
      });
      return await metrics();
    });
    // `upkeep` needs the server, so it is created below, before the first request is served.
    route('/reload', ['POST'], 'owner', async () => json({ problems: await upkeep() }, 200));
    const plugins = (store.plugins ?? []).map(
      (plugin) => plugin({ id, hub, access, log, route, app, http }) ?? {},
    );
    // Nothing listens yet, so all connections are those of plug-ins.
    hub.ofPlugins = hub.stats();
    const onRejected = (status: number): void => hub.countRejection(status);
    listening = await listen({
      app,
      host: values.host,
      port: values.port,
      tls,
      socket: hub.socket,
      onError,
      onRejected,
      onForeignWorker,
    });
    const upkeep = createUpkeep({ ...parts, tokenFile, tokenText, tls, listening, hub });
    const timer = setInterval(() => void upkeep(), UPKEEP_MS).unref();
    started.push({ close: () => clearInterval(timer) });
    const reload: Endpoint['reload'] = async (changed = {}) => {
      for (const key of RELOADED_KEYS) {
        if (key in changed) Object.assign(values, { [key]: changed[key] });
      }
      await upkeep();
    };
    const { url, port } = listening;
    for (const plugin of [ownerTokenKeeper(ownerTokenFile, ownerKey), ...plugins]) {
      started.push(plugin);
      await plugin.start?.(url);
    }
    const positions = upstreams.length === 0 ? [] : ((await store.positions?.()) ?? []);
    links = upstreams.map(
      (upstream) =>
        new Link({
          upstream,
          chain,
          hub,
          log,
          positions,
          maxSessions: Math.max(MIN_SESSIONS, store.sessions ?? 0),
        }),
    );
    hub.state = 'running';
    let closing: Promise<void> | undefined;
    return {
      url,
      port,
      id,
      stats: () => hub.stats(),
      upstreams: linkStates,
      reload,
      close: () => (closing ??= end()),
    };
  } catch (error) {
    await end();
    throw error;
  }
}

/** Adds `/events` and `/stream`. Returns the options of the binding for `/events`. */
function addBindings(
  { app, hub, access, log }: Pick<EndpointContext, 'app' | 'hub' | 'access' | 'log'>,
  values: EndpointValues,
): HttpBindingOptions {
  const onRejection = (rejection: object): void =>
    log.debug({ rejection }, 'a request was rejected');
  const http: HttpBindingOptions = {
    hub,
    access,
    endpoints: { events: '/events', stream: '/stream', socket: SOCKET_PATH },
    maxEventBytes: values['max-event-bytes'],
    maxBodyBytes: values['max-body-bytes'],
    maxLines: values['max-batch'],
    onRejection,
  };
  app.route('/', httpBinding(http));
  app.route('/', sseBinding({ hub, access, heartbeatMs: values['heartbeat-ms'], onRejection }));
  return http;
}

/**
 * Keeps the owner's token in a file while the endpoint runs, where the owner's other programs find
 * it.
 */
function ownerTokenKeeper(file: string | undefined, token: string | undefined): Lifecycle {
  if (file === undefined || token === undefined) return {};
  const problem = `cannot write the token of the owner to ${file}`;
  return {
    start: (url) =>
      explained('owner-token-unusable', problem, () =>
        writeOwnerToken(file, { url: localUrl(url), token, pid: process.pid }),
      ),
    close: () => removeOwnerToken(file, token),
  };
}
