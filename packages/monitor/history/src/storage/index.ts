export { isHistoryFailure, mapHistoryError } from './errors.js';
export { DATA_FOLDER, HISTORY, historyStore } from './store.js';
