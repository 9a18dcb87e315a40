export { JsonlReader, readJsonl } from './jsonl-reader.js';
export { LineReader } from './line-reader.js';

export type { ByteSource, JsonlReaderOptions } from './jsonl-reader.js';
export type { JsonlBad, JsonlBadCode, JsonlBlank, JsonlEvent, JsonlItem, JsonlLineRange, JsonlNote, JsonlSkippedVersion, JsonlStats, JsonlTail } from './jsonl-item.js';
export type { LineItem, LineReaderOptions } from './line-reader.js';
