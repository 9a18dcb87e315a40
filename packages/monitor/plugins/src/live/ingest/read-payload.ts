import { type HookAdapter, type HookRecord, own, type ReadOptions } from '@aepkit/adapters/kit';

/** A hook call at its capture level, along with the unvalidated paths that it names. */
export interface ReadCall {
  readonly record: HookRecord;
  /** The path of the agent's transcript. */
  readonly transcript?: unknown;
  /** The working folder. */
  readonly folder?: string | undefined;
}

/** @throws {@link AdapterError} `invalid-payload` or `invalid-key` if the call is malformed. */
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
