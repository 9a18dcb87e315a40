export { AGENT_LOG_NAME, isRotatedName, LOG_EXTENSION } from './file-names.js';
export { isJsonlPosition } from './position.js';
