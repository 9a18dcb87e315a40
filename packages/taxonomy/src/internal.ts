export { DESCRIBED, HIDDEN_MESSAGE, hideErrorName } from './described.js';
export { findStaleDigests, mayHaveSecret } from './digests.js';
export { type FormField, parseChoices, parseForm } from './form.js';
export { gateTrusted } from './gate.js';
export { hidesQuestion, hidesText, QUESTION_MEMBERS } from './hidden-text.js';
export type { CeilingOptions, Ceilings } from './producer/ceilings.js';
export {
  categoryOf,
  ceilingOf,
  lowerCeilings,
  lowerLevel,
  resolveCeilings,
} from './producer/ceilings.js';
export type { AgentType, SessionType, VendorType } from './producer/event-types.js';
export { MAX_IDENTIFIER_LENGTH } from './producer/limits.js';
export type { EventInfo, OpenCall, OpenRequest, RequestMemory } from './producer/session-state.js';
export {
  isFinal,
  MAX_REQUESTS,
  REQUEST_ENDS,
  requestSize,
  RUN_ENDS,
  SessionState,
  startsUnit,
  TOOL_ENDS,
  toRequestMemory,
  CLAIM_TYPE,
  UNFINISHED,
  unfinishedCall,
  UNITS,
} from './producer/session-state.js';
export { TRUNCATION_MARKER } from './redactor.js';
export {
  isShownWhole,
  needsWholeText,
  offersAllow,
  PREVIEW_DIGEST,
  roomForMark,
  SHOWN_IN,
  type ShownIn,
  shownIn,
} from './shown-in.js';
