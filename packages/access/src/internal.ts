export { ACCESS_OPTIONS } from './access-options.js';
export { proofNeeded } from './errors.js';
export { isLoopbackHost } from './host.js';
export type { CallerId } from './principal.js';
export { isLocal } from './request-rules.js';
export { createSecret } from './secrets.js';
export { findPlainToken, NO_TOKENS_LINE, tokenLine } from './token-file.js';
export { DEFAULT_TOKEN, MAX_TOKENS, singleToken } from './tokens.js';
