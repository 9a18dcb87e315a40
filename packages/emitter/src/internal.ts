export { SHARED_OPTIONS } from './options.js';
