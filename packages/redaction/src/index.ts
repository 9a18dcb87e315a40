export { createRedactor } from './redactor.js';

export type { Finding } from './findings.js';
export type { Redactor, RedactorOptions } from './redactor.js';
export type { Redacted } from './to-json.js';
