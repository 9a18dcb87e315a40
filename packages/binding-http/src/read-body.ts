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
import { type Coding, parseContentEncoding, type RequestView, requestView } from './request.js';

/** Maximum number of per-caller decompression queues. */
const MAX_CALLERS = 10_000;

const BODY_LIMITS = {
  /**
   * Maximum body size in bytes, both before and after decompression.
   * @defaultValue 16 MiB
   */
  maxBodyBytes: 16_777_216,
  /**
   * Maximum combined size of all bodies in flight, in bytes. Beyond it, requests get a 503. Each
   * caller is limited to a share: see `FairBudget` in `@aepkit/access/fair-budget`.
   * @defaultValue 256 MiB
   */
  maxPendingBytes: 268_435_456,
  /**
   * Timeout for receiving a body, in milliseconds. Slower requests get a 408.
   * @defaultValue 60_000
   */
  bodyTimeoutMs: 60_000,
};

/** Set a limit to `Infinity` to disable it. */
export type BodyReaderOptions = Partial<Readonly<typeof BODY_LIMITS>>;

export function resolveBodyOptions(
  options: BodyReaderOptions,
  maxEventBytes?: number,
): Required<BodyReaderOptions> {
  const resolved = resolveLimits(options, BODY_LIMITS);
  // The budget only has to fit one Event, so you can disable `maxBodyBytes` and still bound memory
  // with `maxPendingBytes`.
  if (resolved.maxPendingBytes < Math.min(resolved.maxBodyBytes, maxEventBytes ?? Infinity)) {
    throw new RangeError('maxPendingBytes must be large enough for one body');
  }
  return resolved;
}

/** Reads request bodies under shared limits. */
export interface BodyReader {
  /**
   * Reads and decompresses a body, then passes it to `use`. The bytes count against the caller's
   * budget until `use` settles.
   *
   * @throws {@link RouteError} if the body is rejected. Respond with its status, headers and
   * message
   */
  take<T>(c: Context, caller: Principal, use: (bytes: Uint8Array) => T | Promise<T>): Promise<T>;
}

/**
 * Creates a body reader for your own routes. It enforces size and time limits, decompresses `gzip`,
 * `deflate` and `br`, and rejects incomplete bodies.
 *
 * @throws RangeError or TypeError if an option is invalid
 * @example
 * ```ts
 * const bodies = bodyReader({ maxBodyBytes: 65_536 });
 * app.post('/notes', async (c) => {
 *   const caller = access.admit(honoRequestInfo(c), 'emit');
 *   return c.json(await bodies.take(c, caller, saveNote));
 * });
 * ```
 */
export function bodyReader(options: BodyReaderOptions = {}): BodyReader {
  const settings = resolveBodyOptions(options);
  const readBody = sharedBodyReader(settings);
  const maxBytes = settings.maxBodyBytes;
  return { take: (c, caller, use) => readBody(requestView(c), { caller, maxBytes }, use) };
}

/** Like {@link BodyReader.take}, but with a size limit per call. */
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
  // A compressed body is charged twice: before and after decompression.
  const pendingBytes = new FairBudget(maxPendingBytes, { minShare: 2 * maxBodyBytes });
  // Decompress one body at a time, since the output is only charged to the budget once it's
  // complete. This also leaves a core free for the event loop.
  const enqueue = createRoundRobin();
  return async (request, { caller, maxBytes }, use) => {
    const { header, incoming } = request;
    const coding = parseContentEncoding(header('content-encoding'));
    if (Number(header('content-length') ?? 0) > maxBytes) throw tooLarge(maxBytes, 'sent');

    let reservedBytes = 0;
    const reserve = (bytes: number): boolean => {
      if (!pendingBytes.take(caller, bytes)) return false;
      reservedBytes += bytes;
      return true;
    };
    const limits = { maxBytes, timeoutMs, reserve };

    try {
      // If middleware has read from the Node request, only the web body can still be complete.
      const rawBody =
        incoming === undefined || incoming.readableDidRead
          ? await readStream(request.body(), limits)
          : await readIncoming(incoming, limits);
      // Express leaves a body that looks unused, but is empty.
      if (rawBody.length === 0 && incoming?.readableDidRead === true) throw bodyConsumed();
      const body =
        coding === undefined
          ? rawBody
          : await enqueue(caller, () => inflate(rawBody, coding, limits));
      return await use(body);
    } finally {
      pendingBytes.release(caller, reservedBytes);
    }
  };
}

/** Runs tasks one at a time, round-robin by caller, so that one caller can't starve the rest. */
function createRoundRobin(): (caller: Principal, task: () => Promise<Buffer>) => Promise<Buffer> {
  const sharedQueue = serial();
  const queues = new BoundedMap<ReturnType<typeof serial>>(MAX_CALLERS);
  return (caller, task) => {
    const sender = senderOf(caller);
    const callerQueue = queues.get(sender) ?? serial();
    queues.set(sender, callerQueue);
    return callerQueue(() => sharedQueue(task));
  };
}

export interface BodyLimits {
  readonly maxBytes: number;
  readonly timeoutMs: number;
  /** Reserves bytes until the request ends. Returns false if the budget is exhausted. */
  readonly reserve: (bytes: number) => boolean;
}

export function readIncoming(
  incoming: Readable,
  { maxBytes, timeoutMs, reserve }: BodyLimits,
): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let size = 0;
    const finish = (error?: RouteError): void => {
      cancelTimeout();
      incoming.off('data', onData).off('close', onClose).off('end', finish);
      if (error === undefined) resolve(joinChunks(chunks));
      else reject(error);
    };
    const onData = (chunk: Buffer): void => {
      size += chunk.length;
      if (size > maxBytes) finish(tooLarge(maxBytes, 'sent'));
      else if (reserve(chunk.length)) chunks.push(chunk);
      else finish(overloaded());
    };
    const onClose = (): void =>
      finish(rejection('invalid-event', 'the body is incomplete', { code: 'body-aborted' }));
    const onTimeout = (): void =>
      finish(
        rejection('timeout', `the body took longer than ${timeoutMs} ms`, { code: 'body-timeout' }),
      );

    const cancelTimeout = after(systemTimers, timeoutMs, onTimeout);
    // `stop` leaves the error listener attached, or a later connection reset would go uncaught.
    incoming.on('data', onData).on('end', finish).on('close', onClose).on('error', onClose);
    if (incoming.destroyed) onClose();
  });
}

/** Avoids copying a single chunk. Otherwise empties `chunks`, so that they can be collected. */
function joinChunks(chunks: Buffer[]): Buffer {
  if (chunks.length > 1) return Buffer.concat(chunks.splice(0));
  return chunks[0] ?? Buffer.alloc(0);
}

/** Like {@link readIncoming}, for a web stream. Cancels whatever is left unread. */
export function readStream(
  body: ReadableStream<Uint8Array> | null,
  limits: BodyLimits,
): Promise<Buffer> {
  const stream = body === null ? Readable.from([]) : Readable.fromWeb(body);
  return readIncoming(stream, limits).finally(() => stream.destroy());
}

const DECOMPRESSORS = {
  gzip: promisify(gunzip),
  deflate: promisify(inflateDeflate),
  br: promisify(brotliDecompress),
};

/**
 * Decompresses at most `maxBytes`, regardless of the length the body declares. Concatenated gzip
 * members count as one body.
 */
export async function inflate(
  bytes: Uint8Array,
  coding: Coding,
  { maxBytes, reserve }: Pick<BodyLimits, 'maxBytes' | 'reserve'>,
): Promise<Buffer> {
  // With `info`, zlib also returns its engine, whose `bytesWritten` is the input it consumed.
  const options = {
    maxOutputLength: Math.min(maxBytes, constants.MAX_LENGTH),
    chunkSize: 65_536,
    info: true,
  };
  const result = (await DECOMPRESSORS[coding](bytes, options).catch((error: unknown) => {
    // Any other error leaves no result, which is rejected below.
    if (error instanceof RangeError) throw tooLarge(maxBytes, 'inflated');
  })) as { readonly buffer: Buffer; readonly engine: Zlib } | undefined;
  // zlib ignores trailing data, so any Events in it would be acknowledged but lost.
  if (result?.engine.bytesWritten !== bytes.length) {
    throw rejection('invalid-event', `the body is not valid ${coding}`, {
      code: 'invalid-encoding',
    });
  }
  if (!reserve(result.buffer.length)) throw overloaded();
  return result.buffer;
}

function tooLarge(maxBytes: number, stage: 'sent' | 'inflated'): RouteError {
  const suffix = stage === 'inflated' ? ' when inflated' : '';
  return rejection('too-large', `the body is larger than ${maxBytes} bytes${suffix}`, {
    code: 'body-too-large',
  });
}

function overloaded(): RouteError {
  return rejection('overloaded', 'too many bodies are being read', { code: 'bodies-pending' });
}
