export { adapter, AGENT, coverage, hookSettings, replies } from './adapter.js';
export { observe } from './observe.js';
export { showsSession, startup } from './startup.js';
export { steering } from './steering.js';
