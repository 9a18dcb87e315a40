export { askData } from './ask-data.js';
export { KEYLESS_HEADER, UPLINK_HEADER } from './import-routes.js';
export { type Decide, DECISIONS, historyApiPlugin } from './plugin.js';
