import { CodedError } from '@aepkit/utils';

/**
 * Why the checks couldn't run.
 *
 * - `unreachable`: the endpoint doesn't respond. `cause` has the details.
 * - `not-admitted`: the endpoint responds with 401 or 403. The token needs the `emit`, `observe`
 *   and `control` scopes.
 * - `unknown-check`: `only` names a check that doesn't exist.
 */
export type ConformanceErrorCode = 'unreachable' | 'not-admitted' | 'unknown-check';

/** Thrown if an endpoint cannot be checked. A check that fails is a result, not an error. */
export class ConformanceError extends CodedError<ConformanceErrorCode> {
  override readonly name = 'ConformanceError';
}

/** Thrown if a check does not apply to the endpoint. */
export class Skipped extends Error {}

/** Thrown at the end of a check if the endpoint merely ignores a recommendation. */
export class Warning extends Error {}
