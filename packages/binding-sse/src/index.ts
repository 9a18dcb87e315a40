export { sseEncoder } from './sse-sink.js';
export { sseBinding } from './sse-binding.js';

export type { SseBindingOptions, SseRejection, SseRejectionError } from './sse-binding.js';
