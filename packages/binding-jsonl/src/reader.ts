export { JsonlReader, readJsonl } from './jsonl-reader.js';

export type {
  ByteSource,
  JsonlBadCode,
  JsonlItem,
  JsonlLineRange,
  JsonlReaderOptions,
} from './jsonl-reader.js';
