// This entry imports only the types of the contracts, so it loads neither typebox nor ajv.
export {
  FINDING_PATTERN,
  LIST_STATES,
  NO_PROJECT,
  PLACE_NAMES,
  PLACES,
  SESSION_SORTS,
} from './choices.js';
export {
  ApiError,
  type Client,
  type ClientOptions,
  createClient,
  type Fetch,
  type FetchInit,
  type FetchResponse,
  type Input,
  type Output,
  type RequestOptions,
  ignoreNotFound,
  toApiError,
} from './client/client.js';
export { readChanges } from './client/changes.js';
export {
  countMissingLines,
  describeDiff,
  describeSequence,
  formatChange,
  SHELL_EDITS_NOTE,
} from './client/diff-text.js';
export { listSteps, readConversation } from './client/conversation.js';
export { firstEventCommand } from './client/first-event.js';
export { MAX_PAGE_ROWS, MAX_REPLY_CHARS, WHOLE_TEXT_CHARS } from './page-size.js';
export {
  CUT_NOTE,
  describeCall,
  describeFold,
  describeItem,
  type LineStyle,
} from './client/item-text.js';
export {
  findSessions,
  listSessions,
  type NameMatch,
  type SessionQuery,
} from './client/sessions.js';
export { isOwnSender } from './client/senders.js';
