export { adapter } from './adapter.js';
export { AGENT, coverage } from './agent.js';
export { hookSettings } from './hook-settings.js';
