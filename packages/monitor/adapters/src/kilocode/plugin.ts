// Kilo loads the plugin for OpenCode as it is.
export { createPlugin } from '../opencode/plugin.js';
