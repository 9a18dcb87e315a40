import { CodedError } from '@aepkit/utils';

/**
 * Why the checks couldn't run.
 *
 * - `unreachable`: the endpoint doesn't respond. `cause` has the details.
 * - `not-admitted`: the endpoint responds with 401 or 403. The token needs the `emit` scope.
 * - `unknown-check`: `only` names a check that doesn't exist.
 */
export type ConformanceErrorCode = 'unreachable' | 'not-admitted' | 'unknown-check';

/** Thrown if an endpoint cannot be checked. A check that fails is a result, not an error. */
export class ConformanceError extends CodedError<ConformanceErrorCode> {
  override readonly name = 'ConformanceError';
}

/** Thrown if a check does not apply to the endpoint. */
export class Skipped extends Error {}

/** A missing right says nothing about conformance. */
export function skipIfRefused(isRefused: boolean, action: string): void {
  if (isRefused) throw new Skipped(`this caller has no right to ${action}`);
}

/** Thrown at the end of a check if the endpoint merely ignores a recommendation. */
export class Warning extends Error {}
