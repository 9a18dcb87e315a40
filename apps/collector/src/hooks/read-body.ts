import { bodyReader, type BodyReaderOptions } from '@aepkit/binding-http/server';
import { parsePayload } from '@aepkit/emitter/hooks';
import { RouteError } from '@aepkit/endpoint';
import type { Context } from 'hono';

import { LARGE_CALL_BYTES } from './large-calls.js';
import { parseLine } from './spools.js';

/** Media type of records of hook calls, one per line. */
const RECORDS_TYPE = 'application/x-ndjson';

/** Body of a request to the hook route. */
export type HookBody = { readonly payload: unknown } | { readonly largePayload: Uint8Array } | { readonly records: readonly unknown[] };

/** Reads the body of a request. Rejects with {@link RouteError} 400, 408, 413, 415 or 503. */
export type HookReader = <T>(c: Context, use: (body: HookBody) => Promise<T>) => Promise<T>;

/** Limits of {@link hookReader}. */
export interface HookReaderOptions extends BodyReaderOptions {
  /** Maximum number of records in a request. */
  readonly maxRecords: number;
}

/**
 * Creates a {@link HookReader}. It accepts half characters in a call, because agents can send them. The adapter replaces them.
 */
export function hookReader({ maxRecords, ...options }: HookReaderOptions): HookReader {
  const bodies = bodyReader(options);
  return async (c, use) => {
    const type = mediaType(c);
    const isRecords = type === RECORDS_TYPE;
    // Browsers let any page send text and forms, but not these two types.
    if (!isRecords && type !== 'application/json') {
      throw new RouteError(415, 'unsupported-media-type', `the body is a hook payload in application/json, or records in ${RECORDS_TYPE}`, { connection: 'close' });
    }
    const state = { isRead: false };
    try {
      return await bodies.take(c, async (bytes) => {
        state.isRead = true;
        return await use(isRecords ? { records: parseLines(bytes, maxRecords) } : bytes.length > LARGE_CALL_BYTES ? { largePayload: bytes } : { payload: parse(bytes) });
      });
    } catch (error) {
      if (state.isRead || !(error instanceof RouteError)) throw error;
      const { status, code, message, headers, members } = error;
      // Do not wait for the rest of the body.
      const more = { connection: 'close', ...headers, ...(status === 503 ? { 'retry-after': '1' } : {}) };
      // If the body is incomplete, the sender still has the call.
      throw new RouteError(status, code === 'invalid-event' ? 'invalid-payload' : code, message, more, members.code === 'body-aborted' ? members : {});
    }
  };
}

function mediaType(c: Context): string {
  return (c.req.header('content-type') ?? '').split(';', 1)[0]?.trim().toLowerCase() ?? '';
}

function decode(bytes: Uint8Array): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw new RouteError(400, 'invalid-payload', 'the body is not JSON in UTF-8');
  }
}

function parse(bytes: Uint8Array): unknown {
  try {
    return parsePayload(bytes);
  } catch {
    throw new RouteError(400, 'invalid-payload', 'the body is not JSON in UTF-8');
  }
}

/** Parses a line each. A line that is not JSON is rejected later, like one that is not a record, and the others are taken. */
function parseLines(bytes: Uint8Array, max: number): unknown[] {
  const lines = decode(bytes).split('\n');
  if (lines.at(-1) === '') lines.pop();
  if (lines.length > max) throw new RouteError(413, 'too-large', `a request has at most ${max} records`);
  return lines.map(parseLine);
}
