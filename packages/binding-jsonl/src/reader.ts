export { JsonlReader, readJsonl } from './jsonl-reader.js';
export { LineReader } from './line-reader.js';

export type { ByteSource, JsonlReaderOptions } from './jsonl-reader.js';
export type { JsonlBadCode, JsonlItem, JsonlLineRange, JsonlStats } from './jsonl-item.js';
export type { LineItem, LineReaderOptions } from './line-reader.js';
