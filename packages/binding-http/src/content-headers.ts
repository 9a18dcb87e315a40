import type { BodyShape, RouteError } from '@aepkit/binding';

import { rejection } from './http-statuses.js';

const SHAPES: ReadonlyMap<string, BodyShape> = new Map([
  ['application/json', 'single'],
  ['application/x-ndjson', 'batch'],
]);

/** An unclosed string runs to the end of the header, so a match never has to backtrack. */
const QUOTED_STRING = /"(?:\\.|[^"\\])*"?/;
/** Everything up to the next semicolon that's outside a quoted string. */
const HEADER_PART = new RegExp(`((?:${QUOTED_STRING.source}|[^;"])*);?`, 'g');
/** In a quoted value, a backslash can escape any character (RFC 9110 §5.6.4). */
const QUOTED_PAIR = /\\(.)/g;

/**
 * Parses a `Content-Type` header, case-insensitively (AEP-0003 §3.2). Parameters are allowed, but
 * the charset must be UTF-8.
 */
export function parseContentType(header: string | undefined): BodyShape {
  if (header === undefined) {
    throw unsupportedMediaType(
      'Content-Type is missing; use application/json for one Event, application/x-ndjson for a batch',
    );
  }
  // Fast path: most senders use no parameters.
  const exact = SHAPES.get(header);
  if (exact !== undefined) return exact;
  const [type, ...parameters] = splitParameters(header.toLowerCase());
  const shape = type === undefined ? undefined : SHAPES.get(type);
  if (shape === undefined) {
    throw unsupportedMediaType('Content-Type is neither application/json nor application/x-ndjson');
  }
  const charsets = parameters.filter((parameter) => parameter.startsWith('charset='));
  if (!charsets.every(isUtf8Parameter)) {
    throw unsupportedMediaType('the only supported charset is utf-8');
  }
  return shape;
}

function splitParameters(header: string): string[] {
  return Array.from(header.matchAll(HEADER_PART), ([, part = '']) => part.trim());
}

function isUtf8Parameter(parameter: string): boolean {
  const unescaped = parameter.replace(QUOTED_PAIR, '$1');
  return parameter === 'charset=utf-8' || unescaped === 'charset="utf-8"';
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
export function parseContentEncoding(header: string | undefined): Coding | undefined {
  const coding = header?.trim().toLowerCase();
  if (coding === undefined || coding === '' || coding === 'identity') return undefined;
  if (coding === 'gzip' || coding === 'deflate' || coding === 'br') return coding;
  if (coding === 'x-gzip') return 'gzip';
  throw rejection('unsupported-content-encoding', `Content-Encoding is not one of ${CODINGS}`, {
    headers: { 'accept-encoding': CODINGS },
  });
}
