import {
  ignoreErrors,
  isInstance,
  isNonEmptyString,
  isObject,
  own,
  ownString,
} from '@aepkit/utils';
import { type CryptoKey, exportJWK, generateKeyPair, importJWK, type JWK } from 'jose';

import { IdentityError } from './errors.js';

/** Asymmetric only: with a shared secret, any endpoint that verifies a document could forge one. */
const ALGORITHMS: readonly string[] = ['EdDSA', 'Ed25519', 'ES256', 'ES384', 'PS256', 'RS256'];

/** A JSON Web Key (RFC 7517) plus the operator that it belongs to. */
export interface OperatorKey extends JWK {
  /** `EdDSA`, `Ed25519`, `ES256`, `ES384`, `PS256` or `RS256`. */
  readonly alg: string;
  readonly operator: string;
}

/** The private key signs documents. Endpoints get the public key. */
export interface KeyPair {
  readonly privateKey: OperatorKey;
  readonly publicKey: OperatorKey;
}

/** An {@link OperatorKey} that is ready for use. */
export interface ImportedKey {
  readonly alg: string;
  readonly operator: string;
  readonly key: CryptoKey;
}

/** Creates Ed25519 keys for an operator. */
export async function createKeyPair(operator: string): Promise<KeyPair> {
  const alg = 'EdDSA';
  const { privateKey, publicKey } = await generateKeyPair(alg, { extractable: true });
  return {
    privateKey: { ...(await exportJWK(privateKey)), alg, operator },
    publicKey: { ...(await exportJWK(publicKey)), alg, operator },
  };
}

/**
 * Returns the keys in a file's content: one key, a JSON Web Key Set, or one key per line. Keys are
 * validated when they're used.
 * @throws {@link IdentityError} `invalid-key`
 */
export function parseKeys(text: string): [OperatorKey, ...OperatorKey[]] {
  // A `JSON.parse` error would quote the text, which may be a private key.
  const parse = (json: string): unknown => ignoreErrors((): unknown => JSON.parse(json));
  const document = parse(text);
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  const keys =
    document === undefined ? lines.map(parse) : [own(document, 'keys') ?? document].flat();
  if (keys.length > 0 && keys.every(isObject)) return keys as unknown as [OperatorKey];
  throw new IdentityError('invalid-key', 'expected a JSON Web Key on each line, or a key set');
}

/**
 * Validates and imports a key.
 *
 * @throws {@link IdentityError} `invalid-key`
 */
export async function importKey(jwk: unknown, type: 'private' | 'public'): Promise<ImportedKey> {
  const alg = ownString(jwk, 'alg') ?? '';
  const operator = own(jwk, 'operator');
  if (!ALGORITHMS.includes(alg) || !isNonEmptyString(operator)) {
    const message = `the key needs an operator, and its alg must be one of ${ALGORITHMS.join(', ')}`;
    throw new IdentityError('invalid-key', message);
  }
  const key = await importJWK(jwk as JWK, alg).catch((cause: unknown) => {
    throw new IdentityError('invalid-key', `the key is not a valid ${alg} JWK`, { cause });
  });
  if (isInstance(key, Uint8Array) || key.type !== type) {
    throw new IdentityError('invalid-key', `expected a ${type} key`);
  }
  return { alg, operator, key };
}
