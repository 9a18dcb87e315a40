export { adapter, AGENT, coverage, hookSettings, replies } from './adapter.js';
export { observe } from './observe.js';
export { startup } from './startup.js';
export { steering } from './steering.js';
