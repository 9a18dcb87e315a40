import { CodedError } from '@aepkit/utils';

/**
 * Why no check could run.
 *
 * - `unreachable`: the endpoint does not answer. `cause` has the error.
 * - `not-admitted`: the endpoint answers 401 or 403. The token needs the scopes `emit`, `observe`
 *   and `control`.
 * - `unknown-check`: `only` names a check that does not exist.
 * - `not-advertised`: the plugin of a binding has not added its address to the discovery document.
 */
export type ConformanceErrorCode =
  'unreachable' | 'not-admitted' | 'unknown-check' | 'not-advertised';

/** Thrown if an endpoint cannot be checked. A check that fails is a result, not an error. */
export class ConformanceError extends CodedError<ConformanceErrorCode> {
  override readonly name = 'ConformanceError';
}

/** Thrown if a check does not apply to the endpoint. */
export class Skipped extends Error {}

/** Thrown by a check as its last step, if the endpoint only departs from a recommendation. */
export class Warning extends Error {}
