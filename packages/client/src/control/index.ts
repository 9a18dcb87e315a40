// `@aepkit/client/control`: create, check and answer commands, independent of any transport.
export { explainOutcome } from './acks.js';
export { checkAnswer } from './check-answer.js';
export { createCorrelation } from './correlation.js';
export { ControlError } from './errors.js';
export { createInbox } from './inbox.js';
export { isAnswerable, OpenRequests, REQUEST_TYPES } from './open-requests.js';
export { createDispatcher } from './dispatcher.js';

export type { CommandOutcome, RejectReason } from './acks.js';
export type { AnswerVerdict, CheckAnswerOptions, EffectiveAnswer } from './check-answer.js';
export type { CommandRequest } from './command.js';
export type { Correlation, Link } from './correlation.js';
export type { ControlErrorCode } from './errors.js';
export type {
  AckDraft,
  Decision,
  Inbox,
  InboxIncident,
  InboxOptions,
  Received,
  Rejection,
} from './inbox.js';
export type {
  Observation,
  Dispatcher,
  DispatcherOptions,
  SendRequest,
  SentCommand,
} from './dispatcher.js';
