export { EventBytes, proveMessage } from './event-bytes.js';
export { byteLengthOf, joinParts, writePart } from './join-parts.js';
export { readEvents } from './read-events.js';
export type { FramePart } from './sink.js';
