export { formatEventId, parseEventId } from './format.js';
export { openStream, streamUrl } from './open-stream.js';
export { sseReader } from './sse-reader.js';
