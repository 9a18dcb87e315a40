export { pageAddress } from './page-address.js';
export { browserKeysPlugin } from './plugin.js';
