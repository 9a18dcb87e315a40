export { type BodyReader, bodyReader } from './body-reader.js';
