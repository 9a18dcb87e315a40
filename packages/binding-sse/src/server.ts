export { sseEncoder } from './sse-sink.js';
export { formatEventId, parseEventId } from './format.js';
export { sseBinding } from './sse-binding.js';

export type { SseBindingOptions, SseRejection, SseRejectionError } from './sse-binding.js';
