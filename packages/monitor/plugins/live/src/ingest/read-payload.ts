import { type HookAdapter, type HookRecord, own, type ReadOptions } from '@aepkit/adapter-kit';

import type { FileWork } from './file-work.js';

/** A hook call at its capture level, and the paths that it names. These are not checked yet. */
export interface ReadCall {
  readonly record: HookRecord;
  /** The file in which the agent stores the session. */
  readonly transcript?: unknown;
  /** The working folder. */
  readonly folder?: string | undefined;
  /** Only set by the thread, since the payload of a large call stays there. */
  readonly work?: FileWork | undefined;
}

/** Reads a hook call. Throws `AdapterError` `invalid-payload`, `invalid-key`. */
export function readPayload(
  adapter: HookAdapter,
  payload: unknown,
  options: ReadOptions,
): ReadCall {
  return {
    record: adapter.read(payload, options),
    transcript: own(payload, 'transcript_path'),
    folder: adapter.findFolder(payload),
  };
}
