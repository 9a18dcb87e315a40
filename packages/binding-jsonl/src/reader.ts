// `@aepkit/binding-jsonl/reader`: parses JSONL from any source of bytes. It also runs in browsers.
export { JsonlReader } from './jsonl-reader.js';
export { readJsonl } from './read-jsonl.js';

export type { JsonlInvalidCode, JsonlItem, JsonlLineRange } from './items.js';
export type { JsonlReaderOptions } from './jsonl-reader.js';
export type { ByteSource } from './read-jsonl.js';
