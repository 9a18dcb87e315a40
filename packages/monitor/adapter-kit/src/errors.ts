import { CodedError } from '@aepkit/utils';

/**
 * Why an adapter rejects something.
 *
 * - `invalid-payload`: not a hook payload. It is not an object, has no session or hook name, has a
 *   member of the wrong kind, or is nested too deeply.
 * - `invalid-record`: not a `HookRecord` of this agent. A record is the form in which a hook call
 *   is stored and sent.
 * - `invalid-key`: the option `idempotencyKey` of `read` is not a ULID.
 * - `invalid-definition`: `defineAdapter` was given a table that cannot work.
 * - `unknown-session`: `createEvent` was called for a session that the adapter does not know.
 */
export type AdapterErrorCode =
  'invalid-payload' | 'invalid-record' | 'invalid-key' | 'invalid-definition' | 'unknown-session';

/**
 * Error of an adapter. Messages name JSON paths, never values, because a payload can contain
 * private text.
 */
export class AdapterError extends CodedError<AdapterErrorCode> {
  override readonly name = 'AdapterError';
  /** JSON path into the payload, the record or the definition, such as `$.session_id`. */
  readonly path: string;

  constructor(code: AdapterErrorCode, path: string, message: string) {
    super(code, `${path}: ${message}`);
    this.path = path;
  }
}
