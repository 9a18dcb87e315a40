import { CompactSign } from 'jose';

import { type IdentityClaims, readClaims } from './claims.js';
import { importKey, type OperatorKey } from './keys.js';

/**
 * Signs an identity document as a compact JWS, for `identity.card` in a `hello` (AEP-0003 §8.3).
 * The operator comes from the key, and omitted lists are empty.
 *
 * @throws {@link IdentityError} `invalid-key`, `invalid-card`
 */
export async function signCard(
  claims: Pick<IdentityClaims, 'agent' | 'valid_until'> &
    Partial<Pick<IdentityClaims, 'endpoints' | 'accepts'>>,
  privateKey: OperatorKey,
): Promise<string> {
  const { alg, operator, key } = await importKey(privateKey, 'private');
  const payload = JSON.stringify(readClaims({ ...claims, operator }));
  return await new CompactSign(new TextEncoder().encode(payload))
    .setProtectedHeader({ alg })
    .sign(key);
}
