import { CodedError } from '@aepkit/utils';

/**
 * Why an identity document or key was rejected.
 *
 * - `invalid-card`: the identity document isn't a JWS, or a claim is missing or malformed.
 * - `unknown-operator`: there's no trusted key for the identity document's operator.
 * - `bad-signature`: the identity document was altered, or wasn't signed with its operator's key.
 * - `card-expired`: the identity document's `valid_until` has passed. Sign a new one.
 * - `card-mismatch`: the identity document is for another agent, or for other commands.
 * - `invalid-key`: a key isn't a JSON Web Key with `alg` and `operator`, or is private where a
 *   public one is needed. Create one with `aep identity keygen`.
 */
export type IdentityErrorCode =
  | 'invalid-card'
  | 'unknown-operator'
  | 'bad-signature'
  | 'card-expired'
  | 'card-mismatch'
  | 'invalid-key';

/** Thrown for an unusable document or key. Its message contains no part of either. */
export class IdentityError extends CodedError<IdentityErrorCode> {
  override readonly name = 'IdentityError';
}
