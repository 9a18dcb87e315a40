export { adapter, AGENT, coverage, hookSettings, isCaller } from './adapter.js';
