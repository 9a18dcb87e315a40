// Entry `@aepkit/emitter/hooks`, for adapters that turn the hook calls of an agent into Events.
// Start with `defineAdapter`.
export { type Ceilings, lowerCeilings, resolveCeilings } from './ceilings.js';
export { AdapterError } from './hooks/errors.js';
export { defineAdapter } from './hooks/define-adapter.js';
export { isExpendable, mayBeSilent, RECORD_VERSION } from './hooks/hook-record.js';
export { isToken, MAX_PAYLOAD_DEPTH } from './hooks/hook-call.js';
export { parsePayload } from './hooks/parse-payload.js';
export { callKey, isCallKey } from './hooks/call-key.js';
export {
  formAnswers,
  questionAnswers,
  questionFields,
  questionReplies,
  schemaFields,
} from './hooks/forms.js';
export { branchEvent, errorEvent, transcriptStep, usageEvent } from './hooks/transcript.js';
export {
  countOf,
  firstString,
  MAX_IDENTIFIER_LENGTH,
  messageText,
  objects,
  own,
  ownString,
  timeOf,
} from './members.js';
export {
  commonHooks,
  commonSpec,
  commonTool,
  hookOutput,
  permissionAnswer,
  permissionOutput,
  permissionPrompt,
  permissionRequest,
} from './hooks/common-hooks.js';
export { SessionCalls } from './hooks/session-calls.js';
export { sessionReader } from './hooks/session-reader.js';

export type {
  AdapterDefinition,
  AdapterSpec,
  HookMapping,
  QuestionHook,
} from './hooks/define-adapter.js';
export type { CommonHook, CommonSpec } from './hooks/common-hooks.js';
export type { PluginHost } from './hooks/session-calls.js';
export type { LineReader, SessionHeader } from './hooks/session-reader.js';
export type { AdapterErrorCode } from './hooks/errors.js';
export type {
  AdapterOptions,
  Decision,
  EventDraft,
  HookAdapter,
  ReadOptions,
  TerminalPrompt,
} from './hooks/hook-adapter.js';
export type {
  EndedCalls,
  HookData,
  HookEvent,
  RecordedEvent,
  ToolCall,
} from './hooks/hook-event.js';
export type { HookCall } from './hooks/hook-call.js';
export type { HookRecord } from './hooks/hook-record.js';
export type {
  AnswerTokens,
  SubagentFiles,
  TranscriptFormat,
  TranscriptReader,
  TranscriptStep,
} from './hooks/transcript.js';
export type {
  AgentPlace,
  Coverage,
  HookSettings,
  HookSituation,
  InstalledHook,
  StrictVersions,
  Subject,
} from './hooks/agent-info.js';
