export { SpoolError } from './errors.js';
export { nodeFileSystem } from './file-system.js';
export { openSpool } from './spool.js';
export type { SpoolErrorCode } from './errors.js';
export type { SpoolFile, SpoolFileSystem } from './file-system.js';
export type { AppendOutcome, DrainOptions, DrainOutcome, SpoolLine, SpoolOptions, SpoolStats } from './options.js';
export type { Spool } from './spool.js';
