export { DEFAULT_CEILING, DEFAULT_CEILINGS } from './ceilings.js';
export { clockEpochs } from './epoch-store.js';
export { createEmitter } from './emitter.js';
export { DEFAULT_FLUSH_TIMEOUT_MS, DEFAULT_HOST } from './options.js';
export { DROPS_ATTRIBUTE } from './event-maker.js';
export { EMITTER_ERROR_CODES, EmitterError, TransportError } from './errors.js';
export { emitFromModel, UNFINISHED_TYPE } from './session.js';
export { MAX_IDENTIFIER_LENGTH, MAX_SUBJECT_LENGTH, MAX_SUBJECT_WORDS } from './check-input.js';
export { MAX_NAMED_LOSSES } from './losses.js';
export { memoryTransport } from './transport.js';

export type {
  AgentEmissionArguments,
  AgentType,
  CheckedAnswer,
  CommandDecision,
  CommandHandler,
  CommandSession,
  Emission,
  EmissionArguments,
  EmissionAttributes,
  EmissionData,
  EmissionNeeds,
  Session,
  SessionAttributes,
  SessionEnd,
  SessionType,
  VendorType,
} from './emission.js';
export type { CeilingOptions } from './ceilings.js';
export type { ClockEpochsOptions, EpochStore, RequestMemory, SessionMemory, SessionNote } from './epoch-store.js';
export type { Emitter, EmitterStats, SessionOptions } from './emitter.js';
export type { FlushOptions, FlushOutcome } from './sender.js';
export type { EmitterErrorCode, EmitterErrorInfo, TransportErrorInfo } from './errors.js';
export type { EmitterLimits, EmitterOptions, EmitterIssue } from './options.js';
export type { Loss, LossReason, LostEvent } from './losses.js';
export type { MemoryTransport, Transport, TransportFailure, TransportOptions, TransportPeer, TransportIssue } from './transport.js';
