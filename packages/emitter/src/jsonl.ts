import {
  JsonlLog,
  type JsonlLogOptions,
  JsonlOutput,
  type JsonlOutputOptions,
  JsonlWriteError,
  JsonlWriter,
  type JsonlWriterOptions,
} from '@aepkit/binding-jsonl/writer';
import { checkOptionsObject } from '@aepkit/utils';

import { TransportError } from './errors.js';
import type { Transport } from './transport.js';

/**
 * Where to write: one file (`path`), one log per session (`root`), or a stream such as standard
 * output (`output`). The other options are those of `@aepkit/binding-jsonl/writer`.
 */
export type JsonlTransportOptions =
  | JsonlWriterOptions
  | JsonlLogOptions
  | (JsonlOutputOptions & {
      readonly output: NodeJS.WritableStream & { readonly writableLength?: number };
    });

/**
 * Creates a transport that writes Events as JSON lines (AEP-0003 §3.1). If the disk is full or a
 * file cannot be opened, the Events stay queued.
 *
 * @throws RangeError or TypeError if an option is invalid
 *
 * @example
 * ```ts
 * const transport = jsonlTransport({ root: 'logs', fsync: 'always' });
 * ```
 */
export function jsonlTransport(options: JsonlTransportOptions): Transport {
  checkOptionsObject(options, '{ path }');
  if ('output' in options) {
    const { output: stream, ...limits } = options;
    const output = new JsonlOutput(stream, limits);
    return { send: (batch) => output.append(batch).catch(throwForTransport) };
  }
  const writer = 'root' in options ? new JsonlLog(options) : new JsonlWriter(options);
  return {
    send: (batch) => writer.append(batch).catch(throwForTransport),
    close: () => writer.close(),
  };
}

function throwForTransport(error: unknown): never {
  if (!(error instanceof JsonlWriteError)) throw error;
  const { code, message, failed } = error;
  // After `sync-failed`, nothing is known to be on disk. Otherwise, retry from the first failed
  // Event. Later ones that went to other files are then written twice, with the same id.
  const accepted = code === 'sync-failed' ? 0 : (failed?.[0] ?? 0);
  throw new TransportError(message, {
    retryable: !['too-large', 'invalid-name', 'not-one-line'].includes(code),
    accepted,
    cause: error,
  });
}
