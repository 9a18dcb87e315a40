import { constants } from 'node:buffer';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { brotliDecompress, gunzip, inflate as inflateDeflate, type Zlib } from 'node:zlib';

import { type Caller, FairBudget, type Limits, type RouteError, toLimits } from '@aepkit/binding';
import { after, BoundedMap, serial, systemTimers } from '@aepkit/utils';

import { bodyConsumed, rejection } from './http-statuses.js';
import {
  type Coding,
  parseContentEncoding,
  type RequestContext,
  type RequestView,
  requestView,
} from './request.js';

/** Maximum number of per-sender decompression queues. */
const MAX_SENDERS = 10_000;

/**
 * Bodies are decompressed one at a time, since the output is only charged to the budget once it's
 * complete. This also leaves a core free for the event loop.
 */
const enqueueInflation = createRoundRobin();

/** Set a limit to `Infinity` to disable it. */
export type BodyReaderOptions = Partial<
  Pick<Limits, 'maxBodyBytes' | 'maxPendingBytes' | 'bodyTimeoutMs'>
>;

/** Reads request bodies under shared limits. */
export interface BodyReader {
  /**
   * Reads and decompresses the body of a Hono context, then passes it to `use`. The bytes count
   * against the sender's share of `maxPendingBytes` until `use` settles.
   *
   * @throws {@link RouteError} if the body is rejected. Respond with its status, headers and
   * message
   */
  take<T>(
    c: RequestContext,
    sender: string,
    use: (bytes: Uint8Array) => T | Promise<T>,
  ): Promise<T>;
}

/**
 * Creates a body reader for your own routes. It enforces size and time limits, decompresses `gzip`,
 * `deflate` and `br`, and rejects incomplete bodies.
 *
 * @throws RangeError if an option is invalid
 * @example
 * ```ts
 * const bodies = bodyReader({ maxBodyBytes: 65_536 });
 * app.post('/notes', login, async (c) => c.json(await bodies.take(c, c.get('user'), saveNote)));
 * ```
 */
export function bodyReader(options: BodyReaderOptions = {}): BodyReader {
  const { maxBodyBytes: maxBytes, maxPendingBytes, bodyTimeoutMs: timeoutMs } = toLimits(options);
  // A compressed body is charged twice: before and after decompression.
  const budget = new FairBudget(maxPendingBytes, { minShare: 2 * maxBytes });
  return {
    take(c, sender, use) {
      const owner: BodyOwner = {
        sender,
        reserve: (bytes) => budget.take(sender, bytes),
        release: (bytes) => budget.release(sender, bytes),
      };
      return readBody(requestView(c), owner, { maxBytes, timeoutMs }, use);
    },
  };
}

/** Whom a body is charged to. */
export type BodyOwner = Pick<Caller, 'sender' | 'reserve' | 'release'>;

/** Reads and decompresses a body, and charges it to its owner until `use` has settled. */
export async function readBody<T>(
  request: RequestView,
  owner: BodyOwner,
  { maxBytes, timeoutMs }: Omit<BodyLimits, 'reserve'>,
  use: (body: Buffer) => T | Promise<T>,
): Promise<T> {
  const { header, incoming } = request;
  const coding = parseContentEncoding(header('content-encoding'));
  if (Number(header('content-length') ?? 0) > maxBytes) throw tooLarge(maxBytes, 'sent');

  let reservedBytes = 0;
  const reserve = (bytes: number): boolean => {
    if (!owner.reserve(bytes)) return false;
    reservedBytes += bytes;
    return true;
  };
  const limits = { maxBytes, timeoutMs, reserve };

  // A graceful stop then waits for the body, even if none of it has arrived yet.
  reserve(0);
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
        : await enqueueInflation(owner.sender, () => inflate(rawBody, coding, limits));
    return await use(body);
  } finally {
    owner.release(reservedBytes);
  }
}

/** Runs tasks one at a time, round-robin by sender, so that one sender can't starve the rest. */
function createRoundRobin(): (sender: string, task: () => Promise<Buffer>) => Promise<Buffer> {
  const sharedQueue = serial();
  const queues = new BoundedMap<ReturnType<typeof serial>>(MAX_SENDERS);
  return (sender, task) => {
    const senderQueue = queues.get(sender) ?? serial();
    queues.set(sender, senderQueue);
    return senderQueue(() => sharedQueue(task));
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
