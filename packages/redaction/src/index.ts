export { createRedactor } from './redactor.js';
export { SecretMemory, SessionSecrets } from './secret-memory.js';

export type { Finding } from './findings.js';
export type { RedactorOptions } from './pipeline.js';
export type { Redactor, RememberingRedactor } from './redactor.js';
export type { Redacted } from './to-json.js';
