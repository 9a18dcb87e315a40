export { canMatchEvents, encodeEventMessage, eventToMessage } from './event-message.js';
export { DELIVERY_MODES, TEXT_WITHHELD } from './message.js';
