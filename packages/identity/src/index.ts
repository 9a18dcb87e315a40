export type { IdentityClaims } from './claims.js';
export { IdentityError, type IdentityErrorCode } from './errors.js';
export { createKeyPair, type KeyPair, type OperatorKey, parseKeys } from './keys.js';
export { signCard } from './sign-card.js';
export { createVerifier, type Expected, type Verifier } from './verifier.js';
