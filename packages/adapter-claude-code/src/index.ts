export { adapter } from './adapter.js';
export { AGENT, coverage, hookSettings } from './agent.js';
