export { SHARED_OPTIONS } from './options.js';
export { isDenial } from './transport.js';
