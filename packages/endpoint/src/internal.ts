export { checkFolder } from './check-folder.js';
export { collectSettings, loadConfiguration, resolvePlugins } from './configuration.js';
export { wrapErrors } from './errors.js';
export { createApp } from './http-statuses.js';
export { VERSION } from './router.js';
export { createStateStore, readNotices } from './state-store.js';
export { SILENT_LOGGER } from '@aepkit/server/internal/wiring';
