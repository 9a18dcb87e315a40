// The rules for creating Events that `@aepkit/emitter` and `@aepkit/adapters/kit` share.
export {
  categoryOf,
  ceilingOf,
  lowerCeilings,
  lowerLevel,
  resolveCeilings,
} from './producer/ceilings.js';
export { MAX_IDENTIFIER_LENGTH } from './producer/limits.js';
export {
  isFinal,
  MAX_REQUESTS,
  REQUEST_ENDS,
  toRequestMemory,
  requestSize,
  RUN_ENDS,
  SessionState,
  startsUnit,
  TOOL_ENDS,
  UNFINISHED,
  unfinishedCall,
  UNITS,
} from './producer/session-state.js';

export type { CeilingOptions, Ceilings } from './producer/ceilings.js';
export type { AgentType, SessionType, VendorType } from './producer/event-types.js';
export type { EventInfo, OpenCall, OpenRequest, RequestMemory } from './producer/session-state.js';
