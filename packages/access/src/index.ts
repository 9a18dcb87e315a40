export { Access, type AdmitOptions } from './access.js';
export type { AccessOptions } from './access-options.js';
export { AccessConfigError, type AccessConfigErrorCode, AccessError, type AccessErrorCode, type AccessStatus, streamRejection } from './errors.js';
export { isLoopbackHost } from './host.js';
export { type Principal, type Scope, SCOPES } from './principal.js';
export { type RequestInfo, requestInfo } from './request-info.js';
export { MAX_TOKEN_CHARS, MAX_TOKENS, MIN_TOKEN_CHARS, parseTokenFile, singleToken, type TokenEntry } from './tokens.js';
