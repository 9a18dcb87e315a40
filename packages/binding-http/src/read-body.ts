// Reads and decompresses request bodies within limits on size and time. Node streams and web
// streams have the same limits. The second half of the file finds and parses the Events in a body.
import { constants, isAscii, isUtf8 } from 'node:buffer';
import { Readable } from 'node:stream';
import { setImmediate as nextTick } from 'node:timers/promises';
import { promisify } from 'node:util';
import { brotliDecompress, gunzip, inflate as inflateDeflate, type Zlib } from 'node:zlib';

import { DEFAULT_MAX_BYTES, parseEvent, type WireEvent } from '@aepkit/envelope';
import { after, resolveLimits, serial, systemTimers } from '@aepkit/utils';
import { type RouteError } from '@aepkit/utils/http';
import type { Context } from 'hono';

import { type EventLocation, rejection, rejectionOf } from './http-statuses.js';
import {
  type BodyShape,
  type Coding,
  contentCoding,
  type RequestView,
  requestView,
} from './request.js';

/** Default limits of request bodies. */
const BODY_LIMITS = {
  /** Maximum size of a body in bytes, both as sent and decompressed. Default: 16 MiB. */
  maxBodyBytes: 16_777_216,
  /**
   * Maximum size of all bodies that are being read, in bytes. Further requests get 503. Default:
   * 256 MiB.
   */
  maxPendingBytes: 268_435_456,
  /** Time for a body, in milliseconds. A slower request gets 408. Default: 60 s. */
  bodyTimeoutMs: 60_000,
};

/** Options of {@link bodyReader}. `Infinity` means no limit. */
export type BodyReaderOptions = Partial<Readonly<typeof BODY_LIMITS>>;

/** Fills in the default limits of bodies. Throws RangeError. */
export function resolveBodyOptions(
  options: BodyReaderOptions,
  maxEventBytes?: number,
): Required<BodyReaderOptions> {
  const resolved = resolveLimits(options, BODY_LIMITS);
  // If bodies contain Events, `maxPendingBytes` only needs room for one Event. So `maxBodyBytes`
  // can be turned off while `maxPendingBytes` still limits memory.
  if (resolved.maxPendingBytes < Math.min(resolved.maxBodyBytes, maxEventBytes ?? Infinity)) {
    throw new RangeError('maxPendingBytes must not be smaller than one body');
  }
  return resolved;
}

/** Reads bodies of requests within common limits. */
export interface BodyReader {
  /**
   * Reads and decompresses a body, and calls `use` with its bytes. They count towards the limit
   * until that settles. Rejects with a RouteError if the body is rejected. Answer with its
   * `status`, `headers` and message.
   */
  take<T>(c: Context, use: (bytes: Uint8Array) => T | Promise<T>): Promise<T>;
}

/**
 * Creates a reader for bodies of your own routes. It limits size and time, decompresses `gzip`,
 * `deflate` and `br`, and rejects incomplete bodies. Throws RangeError or TypeError for invalid
 * options.
 *
 * @example
 * const bodies = bodyReader({ maxBodyBytes: 65_536 });
 * app.post('/notes', async (c) => c.json(await bodies.take(c, keepNote)));
 */
export function bodyReader(options: BodyReaderOptions = {}): BodyReader {
  const settings = resolveBodyOptions(options);
  const readBody = sharedBodyReader(settings);
  return { take: (c, use) => readBody(requestView(c), settings.maxBodyBytes, use) };
}

/** {@link BodyReader.take} with a limit in bytes for this body. */
export type ReadBody = <T>(
  request: RequestView,
  maxBytes: number,
  use: (body: Buffer) => T | Promise<T>,
) => Promise<T>;

/** Creates a {@link ReadBody} whose calls share one byte budget. */
export function sharedBodyReader({
  maxPendingBytes,
  bodyTimeoutMs: timeoutMs,
}: Required<BodyReaderOptions>): ReadBody {
  let pendingBytes = 0;
  // Decompressed bytes count towards the budget only when the whole body is decompressed. So
  // decompress one at a time. That also keeps a core for the event loop.
  const oneAtATime = serial();
  return async (request, maxBytes, use) => {
    const { header, incoming } = request;
    const coding = contentCoding(header('content-encoding'));
    if (Number(header('content-length') ?? 0) > maxBytes) throw tooLarge(maxBytes, 'sent');
    let reservedBytes = 0;
    const reserve = (bytes: number): boolean => {
      if (pendingBytes + bytes > maxPendingBytes) return false;
      pendingBytes += bytes;
      reservedBytes += bytes;
      return true;
    };
    const bounds = { maxBytes, timeoutMs, reserve };
    try {
      // If a middleware has read from the request of Node, only the web body can still have all
      // bytes.
      const sent = await (incoming === undefined || incoming.readableDidRead
        ? readStream(request.body(), bounds)
        : readIncoming(incoming, bounds));
      return await use(
        coding === undefined ? sent : await oneAtATime(() => inflate(sent, coding, bounds)),
      );
    } finally {
      pendingBytes -= reservedBytes;
    }
  };
}

/** Limits for one body. */
export interface BodyBounds {
  readonly maxBytes: number;
  readonly timeoutMs: number;
  /**
   * Reserves bytes until the request ends. Returns false if all bodies together would be too large.
   */
  readonly reserve: (bytes: number) => boolean;
}

/** Reads the body of a Node request. Rejects with {@link RouteError}. */
export function readIncoming(
  incoming: Readable,
  { maxBytes, timeoutMs, reserve }: BodyBounds,
): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let size = 0;
    const stop = (error?: RouteError): void => {
      cancel();
      incoming.off('data', onData).off('close', onClose).off('end', stop);
      if (error !== undefined) reject(error);
      else {
        resolve(
          chunks.length > 1 ? Buffer.concat(chunks.splice(0)) : (chunks[0] ?? Buffer.alloc(0)),
        );
      }
    };
    const onData = (chunk: Buffer): void => {
      size += chunk.length;
      if (size > maxBytes) stop(tooLarge(maxBytes, 'sent'));
      else if (reserve(chunk.length)) chunks.push(chunk);
      else stop(overloaded());
    };
    const onClose = (): void =>
      stop(rejection('invalid-event', 'the body is incomplete', { code: 'body-aborted' }));
    const cancel = after(systemTimers, timeoutMs, () =>
      stop(
        rejection('timeout', `the body took longer than ${timeoutMs} ms`, { code: 'body-timeout' }),
      ),
    );
    // `stop` leaves the listener for errors in place. Without it, a later reset of the connection
    // would be an uncaught error.
    incoming.on('data', onData).on('end', stop).on('close', onClose).on('error', onClose);
    if (incoming.destroyed) onClose();
  });
}

/** Reads a web body like {@link readIncoming}, and cancels what was not read. */
export function readStream(
  body: ReadableStream<Uint8Array> | null,
  bounds: BodyBounds,
): Promise<Buffer> {
  const stream = body === null ? Readable.from([]) : Readable.fromWeb(body);
  return readIncoming(stream, bounds).finally(() => stream.destroy());
}

const DECOMPRESSORS = {
  gzip: promisify(gunzip),
  deflate: promisify(inflateDeflate),
  br: promisify(brotliDecompress),
};

/**
 * Decompresses a body up to a limit, whatever length it states. Several gzip members are one body.
 * Rejects with {@link RouteError}.
 */
export async function inflate(
  bytes: Uint8Array,
  coding: Coding,
  { maxBytes, reserve }: Pick<BodyBounds, 'maxBytes' | 'reserve'>,
): Promise<Buffer> {
  // With `info`, zlib also returns its engine, whose `bytesWritten` counts the input that it has
  // used.
  const options = {
    maxOutputLength: Math.min(maxBytes, constants.MAX_LENGTH),
    chunkSize: 65_536,
    info: true,
  };
  const result = (await DECOMPRESSORS[coding](bytes, options).catch((error: unknown) => {
    // Any other error leaves no result, which is rejected below.
    if (error instanceof RangeError) throw tooLarge(maxBytes, 'inflated');
  })) as { readonly buffer: Buffer; readonly engine: Zlib } | undefined;
  // zlib ignores data after the end. Events in there would be lost although the response is 202.
  if (result?.engine.bytesWritten !== bytes.length) {
    throw rejection('invalid-event', `the body is not valid ${coding}`, {
      code: 'invalid-encoding',
    });
  }
  if (!reserve(result.buffer.length)) throw overloaded();
  return result.buffer;
}

/** The body is too large. */
function tooLarge(maxBytes: number, what: 'sent' | 'inflated'): RouteError {
  return rejection(
    'too-large',
    `the body is larger than ${String(maxBytes)} bytes${what === 'inflated' ? ' when inflated' : ''}`,
    { code: 'body-too-large' },
  );
}

/** There is no room for another body now. */
function overloaded(): RouteError {
  return rejection('overloaded', 'too many bodies are being read', { code: 'bodies-pending' });
}

/** Default limits of Events. */
export const EVENT_LIMITS = {
  /** Maximum size of an Event in bytes. Default: 1 MiB. */
  maxEventBytes: 1_048_576,
  /**
   * Maximum number of Events in one request. Blank lines are counted separately, with the same
   * limit. Default: 10,000.
   */
  maxLines: 10_000,
};

/** Limits of the Events in one body. */
export type EventBounds = Readonly<typeof EVENT_LIMITS>;

/** Where an Event is in its body. */
interface Line {
  readonly start: number;
  readonly end: number;
  readonly line: number;
}

/** Bytes that are parsed in one tick. A large body must not make other clients wait. */
const TICK_BYTES = 524_288;
const LF = 0x0a;
const CR = 0x0d;
const SPACE = 0x20;
const TAB = 0x09;

/**
 * Returns the Events of a body with their line numbers, or rejects with {@link RouteError} for the
 * whole body (AEP-0003 §3.2). Checks the sizes of all lines before it parses any, so 413 takes
 * precedence over 400.
 */
export async function readEvents(
  bytes: Buffer,
  shape: BodyShape,
  bounds: EventBounds,
): Promise<{ events: WireEvent[]; lines: number[] }> {
  if (shape === 'single' && bytes.length > bounds.maxEventBytes) {
    throw lineTooLong({ index: 0, line: 1 }, bounds);
  }
  const found =
    shape === 'single' ? [{ start: 0, end: bytes.length, line: 1 }] : findLines(bytes, bounds);
  const parse = lineParser(bytes, bounds);
  const events: WireEvent[] = [];
  let tickStart = 0;
  for (const next of found) {
    if (next.start - tickStart >= TICK_BYTES) {
      tickStart = next.start;
      await nextTick();
    }
    try {
      events.push(parse(next));
    } catch (error) {
      throw rejectionOf(error, { index: events.length, line: next.line });
    }
  }
  return { events, lines: found.map(({ line }) => line) };
}

/**
 * Each line becomes a string of its own. So a stored Event does not keep the memory of its batch.
 */
function lineParser(bytes: Buffer, { maxEventBytes }: EventBounds): (line: Line) => WireEvent {
  // The size was checked before. `parseEvent` is faster without options, so pass some only if its
  // default limit is too low.
  const options = maxEventBytes <= DEFAULT_MAX_BYTES ? undefined : { maxBytes: Infinity };
  // ASCII is decoded fastest as Latin-1.
  const encoding = isAscii(bytes) ? 'latin1' : 'utf8';
  // If the body is not UTF-8, `parseEvent` gets bytes and finds the invalid line.
  if (encoding === 'utf8' && !isUtf8(bytes)) {
    return ({ start, end }) => parseEvent(bytes.subarray(start, end), options);
  }
  return ({ start, end }) => parseEvent(bytes.toString(encoding, start, end), options);
}

/** Lines end only at LF. U+2028, U+2029 and U+0085 are content. */
function findLines(bytes: Buffer, bounds: EventBounds): Line[] {
  const found: Line[] = [];
  for (let start = 0, line = 1; start < bytes.length; line += 1) {
    const newline = bytes.indexOf(LF, start);
    const end = newline < 0 ? bytes.length : newline;
    if (end - start > bounds.maxEventBytes) {
      throw lineTooLong({ index: found.length, line }, bounds);
    }
    if (!isBlank(bytes, start, end)) found.push({ start, end, line });
    if (found.length > bounds.maxLines || line - found.length > bounds.maxLines) {
      throw rejection('too-large', `the batch has more than ${String(bounds.maxLines)} lines`, {
        code: 'too-many-lines',
      });
    }
    start = end + 1;
  }
  if (found.length === 0) {
    throw rejection('invalid-event', 'the batch contains no Event', { code: 'empty-batch' });
  }
  return found;
}

function isBlank(bytes: Uint8Array, start: number, end: number): boolean {
  for (let at = start; at < end; at += 1) {
    const byte = bytes[at];
    if (byte !== SPACE && byte !== CR && byte !== TAB) return false;
  }
  return true;
}

function lineTooLong(location: EventLocation, bounds: EventBounds): RouteError {
  return rejection('too-large', `the line is longer than ${String(bounds.maxEventBytes)} bytes`, {
    code: 'too-large',
    ...location,
  });
}
