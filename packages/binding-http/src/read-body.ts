// Reads and decompresses request bodies within limits on size and time. Node streams and web
// streams have the same limits.
import { constants } from 'node:buffer';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { brotliDecompress, gunzip, inflate as inflateDeflate, type Zlib } from 'node:zlib';

import type { Principal } from '@aepkit/access';
import { FairBudget } from '@aepkit/access/fair-budget';
import { senderOf } from '@aepkit/access/principal';
import { after, BoundedMap, resolveLimits, serial, systemTimers } from '@aepkit/utils';
import { type RouteError } from '@aepkit/utils/http';
import type { Context } from 'hono';

import { bodyConsumed, rejection } from './http-statuses.js';
import { type Coding, contentCoding, type RequestView, requestView } from './request.js';

/** Callers whose queue for decompression is remembered. */
const MAX_CALLERS = 10_000;

/** Default limits of request bodies. */
const BODY_LIMITS = {
  /** Maximum size of a body in bytes, both as sent and decompressed. Default: 16 MiB. */
  maxBodyBytes: 16_777_216,
  /**
   * Maximum size of all bodies that are being read, in bytes. Further requests get 503. One caller
   * gets only a share of it: see `FairBudget` in `@aepkit/access/fair-budget`. Default: 256 MiB.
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

/** Reads request bodies under shared limits. */
export interface BodyReader {
  /**
   * Reads and decompresses a body, and calls `use` with its bytes. They count towards the caller's
   * limit until that settles. Rejects with a RouteError if the body is rejected. Respond with its
   * `status`, `headers` and message.
   */
  take<T>(c: Context, caller: Principal, use: (bytes: Uint8Array) => T | Promise<T>): Promise<T>;
}

/**
 * Creates a body reader for your own routes. It limits size and time, decompresses `gzip`,
 * `deflate` and `br`, and rejects incomplete bodies. Throws RangeError or TypeError for invalid
 * options.
 * @example
 * const bodies = bodyReader({ maxBodyBytes: 65_536 });
 * app.post('/notes', async (c) => {
 *   const caller = access.admit(honoRequestInfo(c), 'emit');
 *   return c.json(await bodies.take(c, caller, keepNote));
 * });
 */
export function bodyReader(options: BodyReaderOptions = {}): BodyReader {
  const settings = resolveBodyOptions(options);
  const readBody = sharedBodyReader(settings);
  const maxBytes = settings.maxBodyBytes;
  return { take: (c, caller, use) => readBody(requestView(c), { caller, maxBytes }, use) };
}

/** {@link BodyReader.take} with a limit in bytes for this body. */
export type ReadBody = <T>(
  request: RequestView,
  options: { readonly caller: Principal; readonly maxBytes: number },
  use: (body: Buffer) => T | Promise<T>,
) => Promise<T>;

/** Creates a {@link ReadBody} whose calls share one byte budget. */
export function sharedBodyReader({
  maxBodyBytes,
  maxPendingBytes,
  bodyTimeoutMs: timeoutMs,
}: Required<BodyReaderOptions>): ReadBody {
  // A compressed body counts twice: as it was sent, and decompressed.
  const pendingBytes = new FairBudget(maxPendingBytes, { minShare: 2 * maxBodyBytes });
  // Decompressed bytes count towards the budget only when the whole body is decompressed. So
  // decompress one at a time. That also keeps a core for the event loop.
  const inTurn = createTurns();
  return async (request, { caller, maxBytes }, use) => {
    const { header, incoming } = request;
    const coding = contentCoding(header('content-encoding'));
    if (Number(header('content-length') ?? 0) > maxBytes) throw tooLarge(maxBytes, 'sent');

    let reservedBytes = 0;
    const reserve = (bytes: number): boolean => {
      if (!pendingBytes.take(caller, bytes)) return false;
      reservedBytes += bytes;
      return true;
    };
    const bounds = { maxBytes, timeoutMs, reserve };

    try {
      // If a middleware has read from the request of Node, only the web body can still have all
      // bytes.
      const sent =
        incoming === undefined || incoming.readableDidRead
          ? await readStream(request.body(), bounds)
          : await readIncoming(incoming, bounds);
      // Express leaves a body that looks unused, but is empty.
      if (sent.length === 0 && incoming?.readableDidRead === true) throw bodyConsumed();
      const body =
        coding === undefined ? sent : await inTurn(caller, () => inflate(sent, coding, bounds));
      return await use(body);
    } finally {
      pendingBytes.release(caller, reservedBytes);
    }
  };
}

/** Runs one task at a time. A caller has only one in line, so its flood delays only itself. */
function createTurns(): (caller: Principal, task: () => Promise<Buffer>) => Promise<Buffer> {
  const oneAtATime = serial();
  const queues = new BoundedMap<ReturnType<typeof serial>>(MAX_CALLERS);
  return (caller, task) => {
    const sender = senderOf(caller);
    const ofCaller = queues.get(sender) ?? serial();
    queues.set(sender, ofCaller);
    return ofCaller(() => oneAtATime(task));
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
      if (error === undefined) resolve(joinChunks(chunks));
      else reject(error);
    };
    const onData = (chunk: Buffer): void => {
      size += chunk.length;
      if (size > maxBytes) stop(tooLarge(maxBytes, 'sent'));
      else if (reserve(chunk.length)) chunks.push(chunk);
      else stop(overloaded());
    };
    const onClose = (): void =>
      stop(rejection('invalid-event', 'the body is incomplete', { code: 'body-aborted' }));
    const onTimeout = (): void =>
      stop(
        rejection('timeout', `the body took longer than ${timeoutMs} ms`, { code: 'body-timeout' }),
      );

    const cancel = after(systemTimers, timeoutMs, onTimeout);
    // `stop` leaves the listener for errors in place. Without it, a later reset of the connection
    // would be an uncaught error.
    incoming.on('data', onData).on('end', stop).on('close', onClose).on('error', onClose);
    if (incoming.destroyed) onClose();
  });
}

/**
 * Returns the chunks as one buffer. Several chunks leave the list, so that their memory is free.
 */
function joinChunks(chunks: Buffer[]): Buffer {
  if (chunks.length > 1) return Buffer.concat(chunks.splice(0));
  return chunks[0] ?? Buffer.alloc(0);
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
  const when = what === 'inflated' ? ' when inflated' : '';
  return rejection('too-large', `the body is larger than ${maxBytes} bytes${when}`, {
    code: 'body-too-large',
  });
}

/** There is no room for another body now. */
function overloaded(): RouteError {
  return rejection('overloaded', 'too many bodies are being read', { code: 'bodies-pending' });
}
