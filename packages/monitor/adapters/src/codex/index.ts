export { adapter, AGENT, coverage, hookSettings, replies } from './adapter.js';
export { observe } from './observe.js';
export { steering } from './steering.js';
