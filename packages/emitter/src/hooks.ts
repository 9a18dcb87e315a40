export { AdapterError } from './hooks/errors.js';
export { defineAdapter } from './hooks/define-adapter.js';
export { formAnswers } from './hooks/answers.js';
export { isExpendable, mayBeSilent, RECORD_VERSION } from './hooks/hook-record.js';
export { isToken, MAX_IDENTIFIER_LENGTH, MAX_PAYLOAD_DEPTH } from './hooks/hook-call.js';
export { parsePayload } from './hooks/parse-payload.js';
export { permissionPrompt, permissionRequest } from './hooks/permission-request.js';
export { callKey, isCallKey } from './hooks/call-key.js';
export { questionAnswers, questionFields, questionReplies, schemaFields } from './hooks/forms.js';
export { branchEvent, usageEvent } from './hooks/transcript.js';
export { own, textOf } from './members.js';

export type { AdapterDefinition, AdapterSpec, HookMapping, QuestionHook } from './hooks/define-adapter.js';
export type { AdapterErrorCode } from './hooks/errors.js';
export type { AdapterOptions, Decision, EventDraft, HookAdapter, ReadOptions, TerminalPrompt } from './hooks/hook-adapter.js';
export type { EndedCalls, HookData, HookEvent, RecordedEvent, ToolCall } from './hooks/hook-event.js';
export type { HookCall } from './hooks/hook-call.js';
export type { HookRecord } from './hooks/hook-record.js';
export type { AnswerTokens, HelperFiles, TranscriptFormat, TranscriptReader, TranscriptStep } from './hooks/transcript.js';
