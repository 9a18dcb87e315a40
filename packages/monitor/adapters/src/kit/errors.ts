import { CodedError } from '@aepkit/utils';

/**
 * Why an adapter rejected its input.
 *
 * - `invalid-payload`: the hook payload isn't an object, lacks a session or hook name, has a field
 *   of the wrong type, or is nested too deeply.
 * - `invalid-record`: the value isn't a `HookRecord` (a serialized hook call) for this agent.
 * - `invalid-key`: the `idempotencyKey` passed to `read` isn't a ULID.
 * - `invalid-definition`: the spec passed to `defineAdapter` is invalid.
 * - `unknown-session`: `createEvent` was called for a session that isn't in memory.
 */
export type AdapterErrorCode =
  'invalid-payload' | 'invalid-record' | 'invalid-key' | 'invalid-definition' | 'unknown-session';

/** Thrown by adapters. Messages include JSON paths but never values, which may be private. */
export class AdapterError extends CodedError<AdapterErrorCode> {
  override readonly name = 'AdapterError';
  /** JSON path into the payload, the record or the definition, such as `$.session_id`. */
  readonly path: string;

  constructor(code: AdapterErrorCode, path: string, message: string) {
    super(code, `${path}: ${message}`);
    this.path = path;
  }
}
