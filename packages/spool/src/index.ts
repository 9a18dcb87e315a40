export { SpoolError } from './errors.js';
export { hasLines } from './folder.js';
export { openSpool } from './spool.js';
export type { SpoolErrorCode } from './errors.js';
export type { AppendOutcome, DrainOptions, DrainOutcome, SpoolLine, SpoolOptions, SpoolStats } from './options.js';
export type { Spool } from './spool.js';
