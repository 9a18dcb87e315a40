export { createEmitter } from './emitter.js';
export { EmitterError, TransportError } from './errors.js';
export { emitFromModel } from './emit-from-model.js';
export { SESSION_COMMANDS } from './options.js';
export { memoryTransport } from './transport.js';

export type { AgentType, SessionType, VendorType } from '@aepkit/taxonomy/internal';
export type {
  CheckedAnswer,
  CommandDecision,
  CommandHandler,
  CommandSession,
  Decision,
  Emission,
  EmissionArguments,
  EmissionAttributes,
  Question,
  Session,
  SessionAttributes,
  SessionEnd,
} from './emission.js';
export type { CeilingOptions } from '@aepkit/taxonomy/internal';
export type { RequestMemory } from '@aepkit/taxonomy/internal';
export type { EpochStore, SessionMemory, SessionChange } from './epoch-store.js';
export type { Emitter, NewSessionOptions, SessionOptions } from './emitter.js';
export type { FlushOptions, FlushOutcome } from './flush.js';
export type { EmitterStats } from './uploader.js';
export type { EmitterErrorCode, TransportErrorInfo } from './errors.js';
export type {
  EnterOptions,
  Run,
  RunOptions,
  Subagent,
  TextOptions,
  ToolCall,
  ToolOptions,
  ToolQuestion,
  Usage,
} from './run-types.js';
export type { EmitterOptions, EmitterIssue } from './options.js';
export type { Loss, LossReason, LostEvent } from './losses.js';
export type {
  MemoryTransport,
  SessionClaims,
  Transport,
  FailedAttempt,
  TransportOptions,
  TransportPeer,
  TransportIssue,
} from './transport.js';
