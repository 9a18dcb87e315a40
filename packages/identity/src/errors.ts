import { CodedError } from '@aepkit/utils';

/**
 * Code of an {@link IdentityError}.
 *
 * - `invalid-card`: the identity document is not a JWS, or a claim is missing or malformed.
 * - `unknown-operator`: there is no trusted key for the operator of the identity document.
 * - `bad-signature`: no key of its operator has signed the identity document, or it was changed.
 * - `card-expired`: `valid_until` of the identity document has passed. Sign a new one.
 * - `card-mismatch`: the identity document is for another agent, or for other commands.
 * - `invalid-key`: a key is not a JSON Web Key with `alg` and `operator`, or is private where a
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
