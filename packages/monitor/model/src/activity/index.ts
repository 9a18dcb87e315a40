export { buildActivity, addEvent, isNext, orderOf } from './add-event.js';
export { emptyActivity } from './activity.js';
export { MAX_CLOCK_SKEW_MS } from './clock.js';
export { isInstant, isNegativeAnswer } from './command-name.js';
export { isTimeout } from './error-line.js';
export { addCost, sumCosts } from './costs.js';
export {
  findGroup,
  findListState,
  isPlainSession,
  type Group,
  LIST_STATE_NAMES,
  type ListState,
  UNSEEN_RESULT_MS,
} from './current.js';
export {
  formatReset,
  formatWindow,
  isCacheEnding,
  NEARLY_FULL_PERCENT,
  NOTABLE_CONTEXT_PERCENT,
  roundPercent,
} from './format-limits.js';
export {
  describeTests,
  describeWork,
  formatCost,
  formatLineCounts,
  GUESS_NOTE,
  nameTool,
  percentChange,
  visibleText,
} from './format.js';
export {
  formatAge,
  formatAgo,
  formatCallDuration,
  formatClock,
  formatDate,
  formatDuration,
  formatSeconds,
  formatTime,
  formatWhen,
  startOfDay,
} from './format-time.js';
export { describeWant, nameDecision, phraseWant } from './wants.js';
export { computeOutcome, CONFIRM_WITHIN_MS, findWaitingRequests } from './request-outcome.js';
export { isGeneralPrompt, readPermission, readRequestText } from './requests.js';
export {
  toOverview,
  QUIET_AFTER_MS,
  computeStatus,
  pickWork,
  viewCall,
  viewTurn,
} from './status.js';
export {
  GUARDRAIL_SUBJECT,
  GUARDRAIL_OPTIONS,
  describeGuardrailReason,
  nameGuardrailOption,
  readGuardrailReason,
} from './guardrails.js';
export { endedInError, isTrouble, OUTCOME_NAMES, toOutcome } from './outcome.js';
export { findTitle } from './title.js';
export { findForgottenRun, recallTurn } from './turns.js';
export { findSearchText } from './texts.js';
export { findFileDiffs } from './file-diffs.js';
export {
  DiffReader,
  type DoneEdit,
  type NetChange,
  readEvents,
  readEventsSync,
  type Reading,
} from './diff-reader.js';
export {
  CHANGE_COLUMNS,
  ChangeCounter,
  type ChangeCounts,
  type ChangeRows,
  listChangedFiles,
  listEdits,
  needsCount,
} from './net-changes.js';
export { groupByFile } from './file-histories.js';
export { combineDiffs } from './net-diff.js';
export { formatHunks, NO_COUNTS, sumLines } from './patches.js';
export { findMessageText } from './messages.js';
export { nameModel } from './model-name.js';
export { resolvePath, shortenPaths } from './paths.js';
export { toPlainText } from './plain-text.js';
export { findInput, findResult } from './payloads.js';
export { guessProject, isProjectNamed, nameProjects, SHARED_WORKTREES } from './project.js';
export { findFullestLimit, findQuota, type Quota, rankByQuota, suggestAgent } from './quota.js';
export { isInScope } from './scope.js';
export { findQuestions } from './questions.js';
export { findSubagentReport, findSubagentTask } from './subagents.js';
export { applyTodoChange, findTodoChange } from './todos.js';
export { findToolAction } from './tools.js';
export { addTokens } from './usage.js';
export { plainType, VENDOR_NAMES, vendorEvent, vendorName, vendorType } from './vendor-events.js';

export type { Change, Phase, PhaseName, SessionActivity } from './activity.js';
export type { GuardrailReason } from './guardrails.js';
export type { SessionOverview, SessionStatus } from './status.js';
export type { EventText, TextPlace } from './texts.js';
export type { FileHistory } from './file-histories.js';
export type { DiffForm, DiffText, FileDiff, Hunk } from './patches.js';
export type { Checkout } from './project.js';
export type { AnsweredQuestion } from './questions.js';
export type { Todo, TodoChange } from './todos.js';
export type { ToolAction } from './tools.js';
export type {
  Call,
  Commit,
  Edit,
  Message,
  Outcome,
  Request,
  Tokens,
  Turn,
  Usage,
  Work,
} from './rows.js';
export type { VendorData, VendorName } from './vendor-events.js';
export { isRewound } from './rewinds.js';
export { joinOutput } from './command-reports.js';
