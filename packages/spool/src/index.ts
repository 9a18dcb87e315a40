export { SpoolError } from './errors.js';
export { openSpool } from './spool.js';
export type { SpoolErrorCode } from './errors.js';
export type { Spool, SpoolStats } from './spool.js';
export type { AppendOutcome, SpoolLine } from './append-lines.js';
export type { DrainOptions, DrainOutcome } from './drain-lines.js';
export type { SpoolOptions } from './folder.js';
