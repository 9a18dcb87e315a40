export { adapter, AGENT, coverage, hookSettings } from './adapter.js';
