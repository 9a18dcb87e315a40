export { openPostgresHistory } from './open-history.js';

export type { PostgresHistory, PostgresOptions } from './open-history.js';
