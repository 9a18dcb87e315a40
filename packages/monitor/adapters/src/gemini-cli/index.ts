export { adapter, AGENT, coverage, hookSettings } from './adapter.js';
export { steering } from './steering.js';
