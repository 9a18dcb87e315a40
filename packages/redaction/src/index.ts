export { createRedactor } from './redactor.js';
export { SecretMemory } from './secret-memory.js';
export { SessionSecrets } from './session-secrets.js';

export type { Finding } from './findings.js';
export type { RedactorOptions } from './options.js';
export type { Redactor, RememberingRedactor } from './redactor.js';
export type { Redacted } from './to-json.js';
