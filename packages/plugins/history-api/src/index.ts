export { askData } from './ask-data.js';
export { UPLINK_HEADER } from './export-import-routes.js';
export { type Decide, DECISIONS, historyApiPlugin } from './routes.js';
