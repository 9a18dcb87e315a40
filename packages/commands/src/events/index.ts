// Entry `@aepkit/commands/events`: reading, batching and printing Events.
export { inBatches } from './batches.js';
export { issueText } from './event-text.js';
export { createMatcher, MAX_LINE_BYTES } from './log-input.js';
