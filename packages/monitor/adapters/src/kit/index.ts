// A toolkit for turning an agent's hook calls into Events. Start with `defineAdapter`.
export {
  compareFiles,
  type DiffText,
  type FileDiff,
  findFileDiffs,
  type Hunk,
  indentHunks,
  moveFile,
  parseUnifiedDiff,
  wholeFile,
  withDiffs,
} from '@aepkit/model/activity/stored-edits';
export { vendorEvent, vendorType } from '@aepkit/model/activity/vendor-events';
export { type Ceilings, lowerCeilings, resolveCeilings } from '@aepkit/taxonomy/internal';
export { AdapterError } from './errors.js';
export { branchEvent, projectEvent, toRemoteName } from './git-events.js';
export { defineAdapter } from './define-adapter.js';
export { diffsEvent } from './diffs.js';
export { isExpendable, mayBeSilent } from './hook-record.js';
export { isToken } from './hook-call.js';
export { parseEmbedded, parsePayload } from './parse-payload.js';
export {
  addedPromptEvent,
  findNotice,
  noticeEvent,
  promptEvent,
  unannouncedPromptEvent,
  unescapeXml,
} from './prompts.js';
export type { Cell, Keystroke, Replies, Screen, ShowsSession, TerminalInput } from './replies.js';
export { isNumbered, toAgentCallId } from './call-ids.js';
export type { Startup } from './startup.js';
export {
  deriveIdempotencyKey,
  isDerivedKey,
  isEventOfCall,
  isIdempotencyKey,
} from './idempotency-key.js';
export {
  formAnswers,
  questionAnswers,
  questionFields,
  answersByQuestion,
  schemaFields,
} from './forms.js';
export { isTurnDetail } from './hook-event.js';
export {
  findTaskReport,
  hasText,
  messageEvent,
  SubagentMessages,
  thinkingText,
} from './messages.js';
export { UNKNOWN } from './observation.js';
export { describeQuestions, describeSchema } from './preview/descriptions.js';
export { retryEvent, taskEvent } from './progress.js';
export { findRequestEnd } from './request-end.js';
export { answerEvent, compactionEvent, failureEvent, stopEvent } from './run-events.js';
export { errorEvent, modelEvent, nameEvent, transcriptStep, withExit } from './transcript.js';
export { withRules } from './transcript-rules.js';
export {
  countOutput,
  readUsageEvent,
  type ResponseTokens,
  TokenSums,
  usageEvent,
} from './tokens.js';
export { MAX_IDENTIFIER_LENGTH } from '@aepkit/taxonomy/internal';
export {
  ownCount,
  firstString,
  messageText,
  objects,
  ownMs,
  ownNumber,
  ownTime,
} from './read-json.js';
export { commonHooks, commonSpec, commonTool, startEvent } from './common-hooks.js';
export {
  hookOutput,
  type Denial,
  permissionAnswer,
  permissionOutput,
  permissionPrompt,
  permissionRequest,
  questionRequest,
} from './permissions.js';
export { ACCEPT_EDITS } from '@aepkit/model/preview';
export { own, ownString } from '@aepkit/utils';
export { SessionCalls } from './session-calls.js';
export { sessionReader } from './session-reader.js';
export { isFromTraces, TRACE_HOST } from './trace-source.js';

export type { AdapterDefinition } from './define-adapter.js';
export type { AdapterSpec, HookMapping, RequestHook } from './adapter-spec.js';
export type { CommonHook, CommonSpec } from './common-hooks.js';
export type { PermissionDetails } from './permissions.js';
export type { PluginHost, PluginMessage } from './plugin-host.js';
export type { LineReader, SessionHeader } from './session-reader.js';
export type { AdapterErrorCode } from './errors.js';
export type {
  AdapterOptions,
  AnswerDraft,
  Decision,
  EventDraft,
  PlaceOptions,
  ReadOptions,
  RequestState,
  TerminalPrompt,
} from './adapter-types.js';
export type { HookAdapter } from './hook-adapter.js';
export type { AgentMessage } from './messages.js';
export type { SentAnswer } from './sent-answers.js';
export type { EndedCalls, HookData, HookEvent, RecordedEvent, ToolCall } from './hook-event.js';
export type {
  Observation,
  Observe,
  RunningCommand,
  Sources,
  TranscriptTurn,
} from './observation.js';
export type { CallDescription } from './read-call.js';
export type { HookCall } from './hook-call.js';
export type { Proposal, ToolView } from './preview/proposal.js';
export type { HookRecord } from './hook-record.js';
export type {
  DatabaseQueries,
  SessionMove,
  StepParts,
  SubagentFiles,
  TranscriptFormat,
  TranscriptReader,
  TranscriptStep,
} from './transcript.js';
export type {
  AgentPlace,
  AgentVersions,
  Coverage,
  HookProblem,
  HookProblemCode,
  HookSettings,
  HookSituation,
  McpSettings,
  PermissionSettings,
  InstalledHook,
  IsCaller,
  Signal,
  StrictVersions,
  Subject,
} from './agent-info.js';
export { parseAllowRules } from './allow-rules.js';
export { sanitizeLimits, clampPercent } from './gauges.js';
export type { Gauges, ReadStatusLine, UsageLimit } from './gauges.js';
export {
  denyCall,
  END_TURN,
  formatTicket,
  MAX_PAUSE_S,
  PLUGIN_HOOK,
  STEERING,
  STOP_REASON,
} from './steering.js';
export type {
  AgentServer,
  CallServer,
  PromptState,
  ServerConnection,
  ServerPrompt,
  ServerPrompts,
} from './agent-server.js';
export type { PausePoint, Steering } from './steering.js';
export { type Rewind, rewindEvent, TurnStarts } from './rewinds.js';
export { type CommandExit, exitEvent, findTaskExit, toCommandExit } from './command-exit.js';
