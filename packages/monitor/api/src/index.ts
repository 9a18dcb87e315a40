// The contracts of the collector's API, and its data. Times are in milliseconds since 1970.
export { AUDIT_ENTRY, type AuditEntry } from './routes/audit.js';
export { BROWSER_KEY_INFO, type BrowserKeyInfo } from './routes/browser-keys.js';
export {
  CONVERSATION,
  type Conversation,
  CONVERSATION_ITEM,
  type ConversationItem,
  TODO,
  type Todo,
} from './routes/conversation.js';
export {
  CHANGED_FILE,
  CHANGED_FILES,
  type ChangedFile,
  type ChangedFiles,
  EDIT,
  type Edit,
} from './routes/edits.js';
export {
  AGENT_LIMITS,
  type AgentLimits,
  LIMITS,
  type Limits,
  SESSION_GAUGES,
  type SessionGauges,
} from './routes/limits.js';
export { SEEN, type Seen } from './routes/marks.js';
export type { Reply, ReplyObstacle, ReplyState } from './routes/replies.js';
export { FIRST_DECISION, type FirstDecision, QUESTION, type Question } from './routes/requests.js';
export {
  CALL,
  type Call,
  CALL_DETAILS,
  type CallDetails,
  REQUEST,
  type Request,
  TURN,
  type Turn,
  USAGE,
  type Usage,
} from './routes/rows.js';
export type { OftenAllowed } from './routes/rules.js';
export {
  HIT,
  type Hit,
  HIT_COUNTS,
  type HitCounts,
  HITS,
  type Hits,
  type SearchConditions,
} from './routes/search.js';
export { SENDER_INFO, type SenderInfo } from './routes/senders.js';
export {
  CHANGES,
  type Changes,
  SESSION,
  type Session,
  SESSION_DETAILS,
  SESSION_LIST,
  type SessionDetails,
  type SessionList,
  STORED_EVENT,
  type StoredEvent,
} from './routes/sessions.js';
export { SETTING_STATE, type SettingState } from './routes/settings.js';
export {
  AGENT_SETUP,
  type AgentSetup,
  COMMAND_SETUP,
  type CommandSetup,
  HOOK_STATE,
  type HookState,
  KNOWN_AGENT,
  type KnownAgent,
  SETUP_STATE,
  type SetupState,
} from './routes/setup.js';
export { DELETED, type Deleted } from './routes/storage.js';
export { ROUTES, type Routes } from './routes/table.js';
export { type Abilities, ABILITIES } from './routes/commands.js';
export { TERMINAL, type Terminal } from './routes/terminal.js';
export {
  type RowFilter,
  TIMELINE,
  type Timeline,
  TURN_ROW,
  TURN_ROWS,
  type TurnRow,
  type TurnRows,
} from './routes/timeline.js';
export {
  FOUND_TRANSCRIPTS,
  type FoundTranscripts,
  IMPORT_PROGRESS,
  type ImportProgress,
  type LeftOutReason,
  TRANSCRIPTS,
  type Transcripts,
  type TranscriptSelection,
} from './routes/transcripts.js';
export {
  COST,
  type Cost,
  HOUR,
  type Hour,
  type PeriodParameters,
  TOOLS,
  type Tools,
  USAGE_REPORT,
  USAGE_ROW,
  type UsageReport,
  type UsageRow,
  type UsageSums,
  WAITS,
  type Waits,
} from './routes/trends.js';
export type { OtlpExportState } from './routes/otlp.js';
export { UPLINK_STATE, type UplinkState } from './routes/uplink.js';
