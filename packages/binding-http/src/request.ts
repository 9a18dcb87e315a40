// Reads the headers of a request, and creates its CORS headers and its error response.
import type { IncomingMessage } from 'node:http';
import { setImmediate as nextTick } from 'node:timers/promises';

import { honoRequestInfo, type RequestInfo } from '@aepkit/access';
import { systemTimers, within } from '@aepkit/utils';
import { type RouteError } from '@aepkit/utils/http';
import type { Context } from 'hono';

import { rejection } from './http-statuses.js';

/** A request as this package uses it. */
export interface RequestView {
  readonly method: string;
  /** For `@aepkit/access`. */
  readonly info: RequestInfo;
  /** Returns the value of a header by its lower-case name. */
  readonly header: (name: string) => string | undefined;
  /** The request of Node, if the app runs on `@hono/node-server` or similar. */
  readonly incoming: IncomingMessage | undefined;
  /**
   * Returns the web body. Throws TypeError if a middleware has read it, because that may have
   * replaced invalid bytes.
   */
  body(): ReadableStream<Uint8Array> | null;
}

const QUERY_TOKEN = /[?&]access_token=([^&#]*)/;

/** Creates a {@link RequestView}. */
export function requestView(c: Context): RequestView {
  const { req } = c;
  const incoming = (c.env as { readonly incoming?: IncomingMessage } | undefined)?.incoming;
  // No route here accepts a token in the URL. Pass it on anyway, so that `@aepkit/access` can
  // reject it.
  const info = honoRequestInfo(c, QUERY_TOKEN.exec(req.url)?.[1]);
  return {
    method: req.method,
    info,
    header: (name) => info.header(name) ?? undefined,
    incoming,
    body() {
      const { raw } = req;
      if (raw.bodyUsed || raw.body?.locked === true) {
        throw new TypeError('a middleware before httpBinding has read the body');
      }
      return raw.body;
    },
  };
}

/** The two forms of a POST body (AEP-0003 §3.2). */
export type BodyShape = 'single' | 'batch';

const SHAPES: ReadonlyMap<string, BodyShape> = new Map([
  ['application/json', 'single'],
  ['application/x-ndjson', 'batch'],
]);

/**
 * Reads a `Content-Type` header (AEP-0003 §3.2). Ignores the case of the media type. Parameters are
 * allowed, but no charset except UTF-8.
 */
export function bodyShape(header: string | null | undefined): BodyShape {
  if (header === null || header === undefined) {
    throw unsupported(
      'Content-Type is missing; use application/json for one Event, application/x-ndjson for a batch',
    );
  }
  const exact = SHAPES.get(header);
  if (exact !== undefined) return exact;
  // Split at semicolons outside quoted strings.
  const [type = '', ...parameters] = Array.from(
    header.toLowerCase().matchAll(/(?:"(?:\\.|[^"\\])*"?|[^;"])*;?/g),
    ([part]) => part.replace(/;$/, '').trim(),
  );
  const shape = SHAPES.get(type);
  if (shape === undefined) {
    throw unsupported('Content-Type is neither application/json nor application/x-ndjson');
  }
  const charsets = parameters.filter((parameter) => parameter.startsWith('charset='));
  // In a quoted value, a backslash can escape any character (RFC 9110 §5.6.4).
  if (
    charsets.some(
      (charset) =>
        charset !== 'charset=utf-8' && charset.replace(/\\(.)/g, '$1') !== 'charset="utf-8"',
    )
  ) {
    throw unsupported('the only supported charset is utf-8');
  }
  return shape;
}

function unsupported(detail: string): RouteError {
  return rejection('unsupported-media-type', detail, {}, { accept: [...SHAPES.keys()].join(', ') });
}

/** A compression of request bodies that the binding accepts. */
export type Coding = 'gzip' | 'deflate' | 'br';

const CODINGS = 'gzip, deflate, br';

/**
 * Reads a `Content-Encoding` header. Only one coding is allowed. Two of them would multiply the
 * cost of a small body.
 */
export function contentCoding(header: string | null | undefined): Coding | undefined {
  const coding = header?.trim().toLowerCase() ?? '';
  if (coding === '' || coding === 'identity') return undefined;
  if (coding === 'gzip' || coding === 'deflate' || coding === 'br') return coding;
  if (coding === 'x-gzip') return 'gzip';
  throw rejection(
    'unsupported-content-encoding',
    `Content-Encoding is not one of ${CODINGS}`,
    {},
    { 'accept-encoding': CODINGS },
  );
}

/**
 * Returns the headers of a response to a page of an allowed origin. They do not allow cookies,
 * because a page sends its token in a header.
 */
export function corsHeaders(origin: string | undefined): Record<string, string> | undefined {
  if (origin === undefined) return undefined;
  return {
    'access-control-allow-origin': origin,
    'access-control-expose-headers': 'retry-after',
    vary: 'origin',
  };
}

/** Returns the headers of the response to a preflight request. */
export function preflightHeaders(origin: string): Record<string, string> {
  return {
    ...corsHeaders(origin),
    'access-control-allow-methods': 'GET, HEAD, POST',
    'access-control-allow-headers': 'authorization, content-type, content-encoding, aep-version',
    'access-control-max-age': '600',
  };
}

/** How much of a rejected body is read, and for how long. */
const LINGER_BYTES = 64 * 1024 ** 2;
const LINGER_MS = 3_000;

/**
 * Returns an error response. If the body of the request may still arrive, the whole response is
 * sent immediately. But the connection closes only after the rest of the body was read, up to a
 * limit. If it closed on unread data, the system of the client would drop the response.
 */
export async function errorResponse(
  { incoming, header }: RequestView,
  error: RouteError,
  cors: Record<string, string> | undefined,
): Promise<Response> {
  const {
    status,
    members: { index, line, path, code, versions },
  } = error;
  const text = JSON.stringify({
    error: error.code,
    detail: error.message,
    index,
    line,
    path,
    code,
    versions,
  });
  const headers = {
    'content-type': 'application/json',
    ...error.headers,
    ...(status === 503 ? { 'retry-after': '1' } : {}),
    ...cors,
  };
  const hasBody =
    header('transfer-encoding') !== undefined || Number(header('content-length') ?? 0) > 0;
  // A body that arrived together with its head is complete one tick later. Then the connection can
  // stay open.
  if (hasBody && incoming?.complete === false) await nextTick();
  // HTTP/2 can end a request without closing the connection.
  const mustLinger =
    hasBody && incoming?.complete === false && !incoming.destroyed && incoming.httpVersionMajor < 2;
  if (!mustLinger) return new Response(text, { status, headers });
  const bytes = Buffer.from(text);
  const body = new ReadableStream<Uint8Array>({
    async start(controller) {
      controller.enqueue(bytes);
      await within(systemTimers, LINGER_MS, discardBody(incoming));
      controller.close();
    },
  });
  return new Response(body, {
    status,
    headers: { ...headers, 'content-length': String(bytes.length), connection: 'close' },
  });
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
