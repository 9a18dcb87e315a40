export { adapter, AGENT, coverage, hookSettings } from './adapter.js';
export { observe } from './observe.js';
