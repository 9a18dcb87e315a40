// Kilo loads the OpenCode plugin unchanged.
export { createPlugin } from '../opencode/plugin.js';
