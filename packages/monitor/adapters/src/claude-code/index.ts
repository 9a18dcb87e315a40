export { adapter, AGENT, coverage, hookSettings } from './adapter.js';
export { observe } from './observe.js';
export { readStatusLine } from './status-line.js';
export { replies } from './replies.js';
export { startup } from './startup.js';
export { steering } from './steering.js';
