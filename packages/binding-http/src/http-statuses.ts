// Error responses of `POST /events`. To add one, add a row to STATUSES and throw `rejection(code, message)`.
import type { IncomingMessage } from 'node:http';
import { setImmediate as nextTick } from 'node:timers/promises';

import { AccessError } from '@aepkit/access';
import { EnvelopeError } from '@aepkit/envelope';
import { type RejectedRequest, RouteError, systemTimers, within } from '@aepkit/envelope/internal';
import { HubError } from '@aepkit/hub';

/** HTTP status of each error of this binding. Errors of hub, access and envelope bring their own (AEP-0003 §3.2). */
const STATUSES = {
  'invalid-event': 400,
  'method-not-allowed': 405,
  timeout: 408,
  'too-large': 413,
  'unsupported-media-type': 415,
  'unsupported-content-encoding': 415,
  'unsupported-version': 426,
  'internal-error': 500,
  overloaded: 503,
} as const;

/** Returns an error with the status of its code. The client sees the message, the members and the headers. */
export function rejection(code: keyof typeof STATUSES, message: string, members?: RouteError['members'], headers?: RouteError['headers']): RouteError {
  return new RouteError(STATUSES[code], code, message, headers, members);
}

/** The parts of a request that decide how its error response ends. */
interface RejectedView {
  readonly incoming: IncomingMessage | undefined;
  readonly header: (name: string) => string | undefined;
}

/** Information about a rejected request. Contains no token and no content. */
export interface HttpRejection extends RejectedRequest {
  /** The route that rejected it. */
  readonly route: 'events' | 'discovery';
}

/** Place of an Event in its request: `index` from 0, `line` from 1. */
export interface EventLocation {
  readonly index: number;
  readonly line: number;
}

/** Returns the error response for an error, with the location of the Event in the request. An unknown error becomes a 500 without details. */
export function rejectionOf(error: unknown, location?: EventLocation): RouteError {
  if (error instanceof RouteError) return error;
  if (error instanceof EnvelopeError) {
    const { status, code, message, path } = error;
    return new RouteError(status, status === 413 ? 'too-large' : 'invalid-event', message, {}, { ...location, path, code });
  }
  if (error instanceof HubError) {
    const { status, code, detail } = error;
    return new RouteError(status, code === 'unauthorized' ? 'forbidden' : code, detail, {}, { ...location, code });
  }
  if (error instanceof AccessError) {
    const { status, code, message, wwwAuthenticate } = error;
    const headers = wwwAuthenticate === undefined ? {} : { 'www-authenticate': wwwAuthenticate };
    return new RouteError(status, status === 401 ? 'unauthorized' : code === 'insufficient-scope' ? 'forbidden' : code, message, headers, { code });
  }
  return rejection('internal-error', 'the request could not be handled');
}

/** How much of a rejected body is read, and for how long. */
const LINGER_BYTES = 67_108_864;
const LINGER_MS = 3_000;

/**
 * Returns an error response. If the body of the request may still arrive, the whole response is sent immediately. But the connection closes
 * only after the rest of the body was read, up to a limit. If it closed on unread data, the system of the client would drop the response.
 */
export async function errorResponse({ incoming, header }: RejectedView, error: RouteError, cors: Record<string, string> | undefined): Promise<Response> {
  const { status, members: { index, line, path, code, versions } } = error;
  const text = JSON.stringify({ error: error.code, detail: error.message, index, line, path, code, versions });
  const headers = { 'content-type': 'application/json', ...error.headers, ...(status === 503 ? { 'retry-after': '1' } : {}), ...cors };
  const hasBody = header('transfer-encoding') !== undefined || Number(header('content-length') ?? 0) > 0;
  // A body that arrived together with its head is complete one tick later. Then the connection can stay open.
  if (hasBody && incoming?.complete === false) await nextTick();
  if (!hasBody || incoming === undefined || incoming.complete || incoming.destroyed || incoming.httpVersionMajor >= 2) return new Response(text, { status, headers });
  const bytes = Buffer.from(text);
  const body = new ReadableStream<Uint8Array>({
    async start(controller) {
      controller.enqueue(bytes);
      await within(systemTimers, LINGER_MS, discardBody(incoming));
      controller.close();
    },
  });
  return new Response(body, { status, headers: { ...headers, 'content-length': String(bytes.length), connection: 'close' } });
}

/** Reads and drops data until the end or the limit. */
function discardBody(incoming: IncomingMessage): Promise<unknown> {
  return new Promise((resolve) => {
    let size = 0;
    incoming.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size > LINGER_BYTES) resolve(undefined);
    });
    incoming.on('end', resolve).on('close', resolve).on('error', resolve).resume();
  });
}
