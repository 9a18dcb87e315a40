import type { IncomingMessage } from 'node:http';

import {
  type BodyShape,
  honoRequestInfo,
  type RequestInfo,
  type RouteError,
} from '@aepkit/binding';

import { bodyConsumed, rejection } from './http-statuses.js';

/** The part of a Hono context that we read. */
export type RequestContext = Parameters<typeof honoRequestInfo>[0];

export interface RequestView {
  readonly info: RequestInfo;
  /** Takes a lowercase name. */
  readonly header: (name: string) => string | undefined;
  /** The underlying Node request, when running on `@hono/node-server` or similar. */
  readonly incoming: IncomingMessage | undefined;
  /** Returns the web body. Throws if middleware has already consumed it. */
  body(): ReadableStream<Uint8Array> | null;
}

const QUERY_TOKEN = /[?&]access_token=([^&#]*)/;

export function requestView(c: RequestContext): RequestView {
  const { raw } = c.req;
  const incoming = (c.env as { readonly incoming?: IncomingMessage } | undefined)?.incoming;
  // No route here accepts a token in the URL. Pass it on anyway, so that the backend can reject it.
  const info = honoRequestInfo(c, QUERY_TOKEN.exec(raw.url)?.[1]);
  return {
    info,
    header: (name) => info.header(name) ?? undefined,
    incoming,
    body() {
      if (raw.bodyUsed || raw.body?.locked === true) throw bodyConsumed();
      return raw.body;
    },
  };
}

const SHAPES: ReadonlyMap<string, BodyShape> = new Map([
  ['application/json', 'single'],
  ['application/x-ndjson', 'batch'],
]);

/**
 * Parses a `Content-Type` header, case-insensitively (AEP-0003 §3.2). Parameters are allowed, but
 * the charset must be UTF-8.
 */
export function parseContentType(header: string | null | undefined): BodyShape {
  if (header === null || header === undefined) {
    throw unsupportedMediaType(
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
    throw unsupportedMediaType('Content-Type is neither application/json nor application/x-ndjson');
  }
  const charsets = parameters.filter((parameter) => parameter.startsWith('charset='));
  if (!charsets.every(isUtf8Parameter)) {
    throw unsupportedMediaType('the only supported charset is utf-8');
  }
  return shape;
}

function isUtf8Parameter(parameter: string): boolean {
  // In a quoted value, a backslash can escape any character (RFC 9110 §5.6.4).
  return parameter === 'charset=utf-8' || parameter.replace(/\\(.)/g, '$1') === 'charset="utf-8"';
}

function unsupportedMediaType(detail: string): RouteError {
  const accept = [...SHAPES.keys()].join(', ');
  return rejection('unsupported-media-type', detail, { headers: { accept } });
}

export type Coding = 'gzip' | 'deflate' | 'br';

const CODINGS = 'gzip, deflate, br';

/**
 * Parses a `Content-Encoding` header. Stacked codings are rejected, because they would multiply the
 * cost of decompressing a small body.
 */
export function parseContentEncoding(header: string | null | undefined): Coding | undefined {
  const coding = header?.trim().toLowerCase() ?? '';
  if (coding === '' || coding === 'identity') return undefined;
  if (coding === 'gzip' || coding === 'deflate' || coding === 'br') return coding;
  if (coding === 'x-gzip') return 'gzip';
  throw rejection('unsupported-content-encoding', `Content-Encoding is not one of ${CODINGS}`, {
    headers: { 'accept-encoding': CODINGS },
  });
}
