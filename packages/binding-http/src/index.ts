export { bodyReader } from './read-body.js';
export { httpBinding } from './http-binding.js';

export type { BodyReader, BodyReaderOptions } from './read-body.js';
export type { HttpBindingOptions, HttpEndpoints } from './http-binding.js';
export type { HttpRejection } from './http-statuses.js';
