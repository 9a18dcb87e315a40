export { adapter, AGENT, coverage } from './adapter.js';
export { observe } from './observe.js';
export { replies } from './replies.js';
export { hookSettings } from './settings.js';
export { steering } from './steering.js';
