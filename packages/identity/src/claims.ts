import { isRfc3339 } from '@aepkit/envelope/internal';
import { isNonEmptyString, own } from '@aepkit/utils';

import { IdentityError } from './errors.js';

/** An operator's claims about an agent in an identity document (AEP-0003 §8.3). */
export interface IdentityClaims {
  /** Matches the `agent` attribute of its Events. */
  readonly agent: string;
  /** The operator who runs the agent and signed the document. */
  readonly operator: string;
  /** URLs where the agent can be reached. */
  readonly endpoints: readonly string[];
  /** The command types that the agent accepts. */
  readonly accepts: readonly string[];
  /** Expiry time, in RFC 3339. */
  readonly valid_until: string;
}

/**
 * Validates a document's claims, treating missing lists as empty.
 *
 * @throws {@link IdentityError} `invalid-card`
 */
export function readClaims(document: unknown): IdentityClaims {
  const validUntil = readString(document, 'valid_until');
  if (!isRfc3339(validUntil)) throw invalidClaim('valid_until', 'an RFC 3339 timestamp');
  return {
    agent: readString(document, 'agent'),
    operator: readString(document, 'operator'),
    endpoints: readList(document, 'endpoints'),
    accepts: readList(document, 'accepts'),
    valid_until: validUntil,
  };
}

function readString(document: unknown, claim: string): string {
  const value = own(document, claim);
  if (isNonEmptyString(value)) return value;
  throw invalidClaim(claim, 'a non-empty string');
}

function readList(document: unknown, claim: string): readonly string[] {
  const value = own(document, claim) ?? [];
  if (Array.isArray(value) && value.every(isNonEmptyString)) return value;
  throw invalidClaim(claim, 'a list of strings');
}

function invalidClaim(claim: string, expected: string): IdentityError {
  return new IdentityError('invalid-card', `the identity document's ${claim} must be ${expected}`);
}
