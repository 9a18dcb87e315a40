import { constants } from 'node:buffer';
import { promisify } from 'node:util';
import { brotliDecompress, gunzip, inflate as inflateDeflate, type Zlib } from 'node:zlib';

import { BoundedMap, isInstance, serial } from '@aepkit/utils';

import type { Coding } from './content-headers.js';
import { bodyTooLarge, overloaded, rejection } from './http-statuses.js';

const DECOMPRESSORS = {
  gzip: promisify(gunzip),
  deflate: promisify(inflateDeflate),
  br: promisify(brotliDecompress),
};
const CHUNK_BYTES = 65_536;
/** Maximum number of per-sender queues. */
const MAX_SENDERS = 10_000;

const sharedQueue = serial();
const senderQueues = new BoundedMap<ReturnType<typeof serial>>(MAX_SENDERS);

interface InflateLimits {
  readonly maxBytes: number;
  /** Charges the output. Returns false if the budget is exhausted. */
  readonly reserve: (bytes: number) => boolean;
}

/** What zlib returns with the option `info`. `engine.bytesWritten` is the input it consumed. */
interface Inflated {
  readonly buffer: Buffer;
  readonly engine: Zlib;
}

/**
 * Runs one decompression at a time, since its output is only charged once it's complete. Senders
 * take turns, so that one can't starve the rest.
 */
export function inTurn(sender: string, task: () => Promise<Buffer>): Promise<Buffer> {
  const senderQueue = senderQueues.get(sender) ?? serial();
  senderQueues.set(sender, senderQueue);
  return senderQueue(() => sharedQueue(task));
}

/**
 * Decompresses at most `maxBytes`, regardless of the length the body declares. Concatenated gzip
 * members count as one body.
 */
export async function inflate(
  bytes: Uint8Array,
  coding: Coding,
  { maxBytes, reserve }: InflateLimits,
): Promise<Buffer> {
  const maxOutputLength = Math.min(maxBytes, constants.MAX_LENGTH);
  const options = { maxOutputLength, chunkSize: CHUNK_BYTES, info: true };
  const result: unknown = await DECOMPRESSORS[coding](bytes, options).catch((error: unknown) => {
    throw isInstance(error, RangeError) ? bodyTooLarge(maxBytes, 'inflated') : malformed(coding);
  });
  const { buffer, engine } = result as Inflated;
  // zlib ignores trailing data, so any Events in it would be acknowledged but lost.
  if (engine.bytesWritten !== bytes.length) throw malformed(coding);
  if (!reserve(buffer.length)) throw overloaded();
  return buffer;
}

function malformed(coding: Coding): Error {
  return rejection('invalid-event', `the body is not valid ${coding}`, {
    code: 'invalid-encoding',
  });
}
