export * from './follow.js';
export * from './logs.js';
export * from './reader.js';
export * from './writer.js';
