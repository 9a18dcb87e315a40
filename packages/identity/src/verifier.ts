import { timeMs } from '@aepkit/envelope';
import { canonicalJson } from '@aepkit/envelope/internal';
import {
  elementsOf,
  ignoreErrors,
  isObject,
  own,
  ownString,
  parseBoundedJson,
} from '@aepkit/utils';
import { base64url, compactVerify } from 'jose';

import { type IdentityClaims, readClaims } from './claims.js';
import { IdentityError } from './errors.js';
import { type ImportedKey, importKey, type OperatorKey } from './keys.js';

/** Maximum length of a document as a compact JWS. */
const MAX_CARD_CHARS = 16_384;
/** Further detached signatures are ignored. */
const MAX_SIGNATURES = 4;

/** What the document's holder claims about itself, as in its `hello`. */
export interface Expected {
  /** If set, the document must be for this agent. */
  readonly agent?: string | undefined;
  /**
   * Command types that the document must list.
   * @defaultValue `[]`
   */
  readonly accepts?: readonly string[] | undefined;
}

/** Checks identity documents against the keys that you trust. */
export interface Verifier {
  /**
   * Returns the claims of a document that's signed by one of its operator's keys and hasn't
   * expired. `card` is a compact JWS, or the claims with detached `signatures`.
   *
   * A document can have up to 16,384 characters. In the detached form, as in an A2A AgentCard, each
   * of the `signatures` has `protected`, and a `signature` over the canonical JSON of the other
   * members.
   *
   * @throws {@link IdentityError} `invalid-card`, `unknown-operator`, `bad-signature`,
   *   `card-expired`, `card-mismatch`
   */
  verify(card: unknown, expected?: Expected): Promise<IdentityClaims>;
}

/**
 * Creates a {@link Verifier}. An operator can have several keys, which allows key rotation.
 * @throws {@link IdentityError} `invalid-key`
 */
export async function createVerifier(publicKeys: readonly OperatorKey[]): Promise<Verifier> {
  const keys = await Promise.all(publicKeys.map((jwk) => importKey(jwk, 'public')));
  return {
    async verify(card, expected = {}) {
      const signatures = toCompact(card);
      // Until the signature is checked, the claims only select the keys.
      const claims = readClaims(readPayload(signatures[0]));
      await checkSignature(signatures, keys, claims.operator);
      if (timeMs(claims.valid_until) <= Date.now()) {
        throw new IdentityError(
          'card-expired',
          'the identity document has expired. Sign a new one',
        );
      }
      checkExpected(claims, expected);
      return claims;
    },
  };
}

/**
 * Returns each signature as a compact JWS, all with the same payload. A detached signature covers
 * the canonical JSON of the other members, as in an A2A AgentCard (RFC 7515 appendix F, RFC 8785).
 */
function toCompact(card: unknown): string[] {
  if (typeof card === 'string') return [card];
  if (!isObject(card)) return [];
  const { signatures, ...claims } = card;
  const payload = base64url.encode(ignoreErrors(() => canonicalJson(claims)) ?? '');
  return elementsOf(signatures)
    .slice(0, MAX_SIGNATURES)
    .map((each) => [ownString(each, 'protected'), payload, ownString(each, 'signature')].join('.'));
}

function readPayload(jws = ''): unknown {
  const parts = jws.length > MAX_CARD_CHARS ? [] : jws.split('.');
  const parse = (): unknown =>
    parseBoundedJson(new TextDecoder().decode(base64url.decode(parts[1] ?? '')));
  const payload = parts.length === 3 ? ignoreErrors(parse) : undefined;
  if (own(payload, 'agent') !== undefined) return payload;
  throw new IdentityError(
    'invalid-card',
    `an identity document must be a JWS of at most ${MAX_CARD_CHARS} characters that names an agent`,
  );
}

async function checkSignature(
  signatures: readonly string[],
  keys: readonly ImportedKey[],
  operator: string,
): Promise<void> {
  const operatorKeys = keys.filter((key) => key.operator === operator);
  if (operatorKeys.length === 0) {
    const message = "the identity document's operator has no trusted key. Add its public key";
    throw new IdentityError('unknown-operator', message);
  }
  for (const jws of signatures) {
    for (const { key, alg } of operatorKeys) {
      // Take the algorithm from the trusted key, never from the document.
      const result = await compactVerify(jws, key, { algorithms: [alg] }).catch(() => undefined);
      if (result !== undefined) return;
    }
  }
  const message = "the identity document wasn't signed with its operator's key. Sign it again";
  throw new IdentityError('bad-signature', message);
}

function checkExpected(claims: IdentityClaims, { agent, accepts = [] }: Expected): void {
  if (agent !== undefined && agent !== claims.agent) {
    const message = 'the identity document is for another agent. Sign one for this agent';
    throw new IdentityError('card-mismatch', message);
  }
  if (!accepts.every((type) => claims.accepts.includes(type))) {
    const message = 'the agent accepts commands that its identity document does not list. Add them';
    throw new IdentityError('card-mismatch', message);
  }
}
