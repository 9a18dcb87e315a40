import type { Server } from 'node:http';
import { createServer as createHttp2 } from 'node:http2';
import type { AddressInfo } from 'node:net';

import { Access, type AccessOptions } from '@aepkit/access';
import { singleToken } from '@aepkit/access/internal';
import type { Limits } from '@aepkit/binding';
import type { WireEvent } from '@aepkit/envelope';
import {
  createBackend,
  createHub,
  type EventLog,
  type Hub,
  type HubOptions,
  memoryLog,
} from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { type RejectedRequest, RouteError } from '@aepkit/utils/http';
import { serve } from '@hono/node-server';
import { Hono } from 'hono';

import { httpBinding, type HttpBindingOptions } from '../src/hono.js';

/** A token that is long enough for `@aepkit/access`. */
export const TOKEN = 'secret-secret-secret-secret-0001';

/** An endpoint with a log in memory. */
export interface Endpoint extends AsyncDisposable {
  readonly app: Hono;
  readonly hub: Hub;
  /** JSON text of each committed Event in order, including duplicates. */
  readonly kept: string[];
  readonly rejections: RejectedRequest[];
  readonly port: number;
  readonly url: string;
  readonly server: Server;
}

export interface EndpointOptions {
  readonly access?: Partial<AccessOptions>;
  readonly hub?: Partial<HubOptions>;
  readonly binding?: HttpBindingOptions & Partial<Limits>;
  readonly log?: (log: EventLog) => EventLog;
  readonly http2?: boolean;
  /** Path of the binding. */
  readonly prefix?: string;
}

/** Starts an endpoint on a free port of loopback. */
export async function endpoint(options: EndpointOptions = {}): Promise<Endpoint> {
  const memory = memoryLog(
    new ReplayBuffer({ perSession: 100, maxSessions: 100, maxBytes: 64 * 1024 * 1024 }),
  );
  const log = options.log?.(memory) ?? memory;
  const kept: string[] = [];
  log.onCommit(({ events }) => {
    for (const event of events) kept.push(event.json);
  });
  const hub = createHub({ id: 'test', events: log, ...options.hub });
  const rejections: RejectedRequest[] = [];
  const access = new Access({ host: '127.0.0.1', ...options.access });
  const app = new Hono();
  const { endpoints, ...backendOptions } = options.binding ?? {};
  const backend = createBackend({
    hub,
    access,
    onRejected: (_binding, rejection) => rejections.push(rejection),
    ...backendOptions,
  });
  app.route(options.prefix ?? '/', httpBinding(backend, { endpoints }));
  const server = serve({
    fetch: app.fetch,
    port: 0,
    hostname: '127.0.0.1',
    ...(options.http2 === true ? { createServer: createHttp2 } : {}),
  }) as Server;
  await new Promise((resolve) => server.once('listening', resolve));
  const { port } = server.address() as AddressInfo;
  return {
    app,
    hub,
    kept,
    rejections,
    port,
    server,
    url: `http://127.0.0.1:${String(port)}`,
    async [Symbol.asyncDispose]() {
      const closed = new Promise((resolve) => server.close(resolve));
      if ('closeAllConnections' in server) server.closeAllConnections();
      await closed;
      await hub.close();
    },
  };
}

/** A log that fails until it is repaired. */
export function failing(log: EventLog, state: { failing: boolean }): EventLog {
  return {
    ...log,
    append: (batch) => (state.failing ? Promise.reject(new Error('disk full')) : log.append(batch)),
  };
}

/** Options of an endpoint that requires {@link TOKEN}. */
export const WITH_TOKEN: EndpointOptions = { access: { tokens: [singleToken(TOKEN)] } };

/** A POST with the necessary headers. `null` removes one. */
export function post(
  url: string,
  body: string | Uint8Array | readonly WireEvent[],
  headers: Readonly<Record<string, string | null>> = {},
  init: RequestInit = {},
): Promise<Response> {
  const batch = Array.isArray(body);
  const all: Record<string, string | null> = {
    'content-type': batch ? 'application/x-ndjson' : 'application/json',
    'aep-version': '0.1',
    ...headers,
  };
  const set = Object.entries(all).filter((entry): entry is [string, string] => entry[1] !== null);
  const content = batch ? lines(body as readonly WireEvent[]) : (body as string | Uint8Array);
  const bytes = typeof content === 'string' ? content : new Uint8Array(content);
  return fetch(`${url}/events`, {
    method: 'POST',
    headers: Object.fromEntries(set),
    body: bytes,
    ...init,
  });
}

/** A body with several Events. */
export function lines(events: readonly WireEvent[]): string {
  return `${events.map(({ json }) => json).join('\n')}\n`;
}

/** Head of a raw request. */
export function head(
  port: number,
  headers: Readonly<Record<string, string | number>>,
  line = 'POST /events HTTP/1.1',
): string {
  const all = {
    host: `127.0.0.1:${String(port)}`,
    'content-type': 'application/json',
    'aep-version': '0.1',
    ...headers,
  };
  return `${line}\r\n${Object.entries(all)
    .map(([name, value]) => `${name}: ${value}\r\n`)
    .join('')}\r\n`;
}

/** Returns status, headers and body of the last raw response. */
export function parseAnswer(text: string): { status: number; headers: string; body: string } {
  const at = text.lastIndexOf('HTTP/1.1 ');
  const [headers = '', body = ''] = text.slice(at).split('\r\n\r\n');
  return { status: Number(headers.slice(9, 12)), headers: headers.toLowerCase(), body };
}

/**
 * Returns the result of a call, or the status and the members of the error response that it throws.
 */
export async function outcome<T>(
  call: () => T | Promise<T>,
): Promise<T | Readonly<Record<string, unknown>>> {
  try {
    return await call();
  } catch (error) {
    if (!(error instanceof RouteError)) throw error;
    return { status: error.status, error: error.code, detail: error.message, ...error.members };
  }
}
