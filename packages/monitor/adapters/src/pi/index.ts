export { adapter, AGENT, coverage, hookSettings, replies, steering } from './adapter.js';
