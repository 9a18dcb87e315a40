export { canMatchEvents, encodeEventMessage, eventToMessage } from './event-message.js';
export { splitEarliest } from './event-stream.js';
export { DELIVERY_MODES, TEXT_WITHHELD } from './message.js';
