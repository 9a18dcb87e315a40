export { JsonlReader, readJsonl } from './jsonl-reader.js';
export { LineReader } from './line-reader.js';

export type {
  ByteSource,
  JsonlBadCode,
  JsonlItem,
  JsonlLineRange,
  JsonlReaderOptions,
} from './jsonl-reader.js';
export type { LineItem, LineReaderOptions } from './line-reader.js';
