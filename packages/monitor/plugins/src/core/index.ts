export {
  type Alternative,
  ALTERNATIVES,
  type Announcement,
  type FindAlternative,
  NOTIFY,
} from './announcements.js';
export type { ApiErrorCode } from './api/error-codes.js';
export { FairQueue } from './api/fair-queue.js';
export { API, API_CALLS, type ApiCall, apiPlugin } from './api/index.js';
export { auditPlugin } from './audit/index.js';
export { pageAddress } from './browser-keys/page-address.js';
export { browserKeysPlugin, OWNER_BROWSERS, type OwnerBrowsers } from './browser-keys/plugin.js';
export { askData } from './history/ask-data.js';
export { readRecap, type Recap } from './history/conversation/recap.js';
export { explainFailure, sendCommand } from './history/decisions.js';
export { ON_DELETE } from './history/deletion-routes.js';
export { KEYLESS_HEADER, LEFT_OUT_HEADER, UPLINK_HEADER } from './history/import-routes.js';
export { PRICE_SETTINGS } from './history/own-prices.js';
export { type Decide, DECISIONS, historyApiPlugin, PRICES } from './history/plugin.js';
export { createPrices, type EstimateCost, type Prices } from './history/prices.js';
export { findCost } from './history/usage-table.js';
export { findAskingSessions } from './history/views.js';
export { ignoredPlugin } from './ignored/index.js';
export { noticesPlugin } from './notices/index.js';
export { COMMAND_NAME, createPagePlugin, DEMO_PATHS, serveDemo } from './page/index.js';
export { RETENTION, type Retention, retentionPlugin } from './retention/index.js';
export { settingsPlugin } from './settings/index.js';
