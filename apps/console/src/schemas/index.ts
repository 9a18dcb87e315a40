// The answers of the collector's API, declared once. The collector checks its routes against them,
// and the page and `aep` import their types. They are in this package because the other two depend
// on it. Times are in milliseconds since 1970.
export {
  anyObject,
  anything,
  boolean,
  list,
  map,
  number,
  numberOrNull,
  object,
  oneOf,
  optional,
  orNull,
  string,
  stringOrNull,
  tuple,
} from './builders.js';
export {
  CALL,
  HITS,
  HIT_COUNTS,
  QUESTION,
  REQUEST,
  SESSION,
  SESSION_DETAILS,
  SESSION_LIST,
  TIMELINE,
  TURN,
  TURN_ROWS,
  USAGE,
} from './sessions.js';
export {
  AGENT_SETUP,
  BROWSERS,
  CHOSEN,
  IMPORT_PROGRESS,
  KNOWN_AGENT,
  SETUP,
  TRANSCRIPTS,
  UPLINK_STATE,
} from './setup.js';
export { HOUR, SEEN, TOOLS, USAGE_GROUPS, USAGE_REPORT, WAITS } from './trends.js';

export type { ObjectOf, Optional, Schema, TypeOf } from './builders.js';
export type {
  Call,
  Hit,
  HitCounts,
  Hits,
  Session,
  SessionDetails,
  SessionList,
  Timeline,
  Turn,
  TurnRow,
  TurnRows,
} from './sessions.js';
export type {
  AgentSetup,
  Browsers,
  Chosen,
  FoundTranscripts,
  ImportProgress,
  KnownAgent,
  SetupState,
  Transcripts,
  UplinkState,
} from './setup.js';
export type { Cost, Hour, Seen, Tools, UsageReport, UsageRow, UsageSums, Waits } from './trends.js';
