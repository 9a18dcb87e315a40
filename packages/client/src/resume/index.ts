// Entry `@aepkit/client/resume`: the parts for a client of another transport.
export { ClientError, rejectionError } from '../errors.js';
export { Memory } from './memory.js';
export { Reconnector } from './reconnector.js';
export { resumePlan } from './resume-plan.js';
export { Subscription } from './subscription.js';

export type { Client, ClientOptions, Sendable, SendOptions } from '../client.js';
export type { ClientErrorCode } from '../errors.js';
export type {
  Closed,
  EventItem,
  ExhaustedItem,
  GapItem,
  GapReason,
  Rejected,
  ResumeItem,
  SubscriptionStatus,
} from './items.js';
export type { MemoryOptions, Missing, SavedPosition, Verdict } from './memory.js';
export type { PositionStore } from './positions.js';
export type { ReconnectOptions } from './reconnector.js';
export type { ResumeMode, ResumeOptions, ResumeRequest } from './resume-plan.js';
export type { SubscribeOptions, SubscriptionStats } from './subscription.js';
