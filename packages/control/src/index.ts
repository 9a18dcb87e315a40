export {
  acceptsOf,
  ackWindowOf,
  createCorrelation,
  DEFAULT_ACK_WINDOW_MS,
  REJECT_REASONS,
} from './acks.js';
export { checkAnswer } from './check-answer.js';
export { ControlError } from './errors.js';
export { createInbox } from './inbox.js';
export { isAnswerable, isSameRequest, OpenRequests, REQUEST_TYPES } from './open-requests.js';
export { createRouter } from './router.js';
export { createSender } from './sender.js';

export type { CommandOutcome, Correlation, Link, RejectReason } from './acks.js';
export type { AnswerVerdict, CheckAnswerOptions, EffectiveAnswer } from './check-answer.js';
export type { CommandRequest } from './command.js';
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
export type { Claims, PolicyRequest, RejectedCommand, Router, RouterOptions } from './router.js';
export type {
  ErrorFrame,
  Observation,
  Sender,
  SenderOptions,
  SendRequest,
  SentCommand,
} from './sender.js';
