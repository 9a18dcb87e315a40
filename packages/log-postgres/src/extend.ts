// For a package that keeps its own tables on top of the log.
export { POLL_MS, waitFor } from './background.js';
export { connect, type Database, type Query } from './database.js';
export { NEEDS_ADMINISTRATOR } from './errors.js';
export { FUNCTION } from './functions.js';
export { migrate, type Schema } from './migrations.js';
export { logOn, type LogParts } from './open-log.js';
export { deletedPosition } from './replay.js';
export { tidy } from './retention.js';
export { LOG_SCHEMA } from './schema.js';
export type { Head } from './shared-log.js';
export { spanCondition } from './spans.js';
export { digestName, escaped, limitBytes, sqlInteger, unescaped } from './sql.js';
