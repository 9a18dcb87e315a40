export { AGENT_LOG_NAME, isRotatedName, LOG_EXTENSION } from './file-names.js';
export { tailJsonl } from './follow-jsonl.js';
export { isJsonlPosition } from './position.js';
export { readJsonlBatches } from './read-jsonl.js';
