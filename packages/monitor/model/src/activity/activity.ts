import type { AepEvent, JsonObject, JsonValue } from '@aepkit/envelope';
import { own } from '@aepkit/utils';

import type { Ledger } from './ledger.js';
import {
  type Call,
  type Commit,
  type Edit,
  type Message,
  NO_TOKENS,
  NO_WORK,
  type Outcome,
  type Request,
  type TestResult,
  type Tokens,
  type Turn,
  type Usage,
  type Work,
} from './rows.js';

export const PHASE_NAMES = ['cancelling', 'pausing', 'paused'] as const;

/** `cancelling` and `pausing` mean that the agent has been asked, but hasn't complied yet. */
export type PhaseName = (typeof PHASE_NAMES)[number];

/** The state of a turn that has been asked to stop or pause. */
export interface Phase {
  readonly name: PhaseName;
  readonly since: number;
  /** The turn's number. */
  readonly turn: number;
}

/**
 * A session's state after the Events read so far. It's plain JSON, so you can store it and continue
 * later. Times are in Unix milliseconds.
 *
 * Its size is bounded: counts cover the whole session, but lists only hold what a later Event could
 * still change.
 */
export interface SessionActivity extends Tokens, Work {
  readonly source: string;
  readonly session: string;
  /** Such as `claude-code`. Empty before the first Event. */
  agent: string;
  /** The position of the last Event that was added. */
  last: EventOrder | null;
  /** How many `seq` numbers were skipped within an epoch, if any. */
  missingEvents?: number;
  startedAt: number;
  lastAt: number;
  /** How far in the future the last Event's time was on arrival, or 0 if within a minute. */
  clockAheadMs: number;
  /** Null while the session can continue. */
  endedAt: number | null;
  /** The working folder, which is only reported at `redacted` and above. */
  folder: string | null;
  /**
   * Previous working folders, oldest first, if the session has moved. Beyond 20, an empty string
   * stands for the rest.
   */
  earlierFolders?: string[];
  /**
   * The root of the project where the session began: its repository's main checkout (even from a
   * worktree), or else its folder. Null if the capture level omits the folder.
   */
  project: string | null;
  /** The root of the session's checkout or, outside Git, its folder. */
  worktree: string | null;
  /**
   * Whether the project was read from the repository while the session ran. Otherwise it's
   * inferred, and must not decide who may read the session.
   */
  isProjectRecorded: boolean;
  /** The repository's remote as reported by the agent, such as `github.com/acme/web`. */
  remote: string | null;
  /** The current Git branch, or the short hash of a detached HEAD. */
  branch: string | null;
  /** The latest 32 branches with the time of each switch, oldest first. */
  branches: { readonly name: string; readonly since: number }[];
  /** The agent's own title for the session. Use `findTitle` for display. */
  label: string | null;
  /** The first prompt that names a task, as a title. */
  firstPrompt: { readonly text: string; readonly time: number } | null;
  /** The periods whose turns were undone by a rewind, if any. */
  rewinds?: { readonly since: number; readonly until: number }[];
  /** How the latest turn ended. Null while it's open, and before the first one. */
  outcome: Outcome | null;
  model: string | null;
  /** When the model was last reported. */
  modelAt: number;
  /** When work outside any turn began, such as the user's own shell command, or 0 if none. */
  busyAt: number;
  /** When such work last ended or the session was last resumed, or 0 if never. */
  readyAt: number;
  /** If a notice started the latest turn, that turn's number and the user's previous prompt. */
  notice: { readonly turn: number; readonly prompt: string | null } | null;
  /** The number of the latest turn that had a plan among its messages. */
  planTurn?: number;
  /** Set once a turn is asked to stop or pause. That turn may have ended. */
  phase?: Phase;
  /** The call count when the latest pause was requested. Only later calls are held. */
  callsBeforePause?: number;
  /** The session that handed off to this one. */
  continues?: string;
  turns: number;
  calls: number;
  failedCalls: number;
  /** Counts requests to the user, not to a model. */
  requests: number;
  /** Row counts for `Usage`, `Message`, `Edit` and `Commit`. */
  usages: number;
  messages: number;
  edits: number;
  commits: number;
  /** The tokens of each open run's calls, or null if it has reported its own. */
  pendingTokens?: { readonly run: string | null; readonly tokens: Tokens | null }[];
  /** Whether any turn, message or call was captured with its text. */
  hasText: boolean;
  /** Time spent in tools. Concurrent calls count separately. */
  toolMs: number;
  /** Time spent waiting for the user's decisions. Overlapping waits count once. */
  waitedMs: number;
  /** The most recently started turns, oldest first. */
  recentTurns: Turn[];
  /** Calls without a reported end, oldest first. */
  openCalls: Call[];
  /** Edits by open calls and `awaitedDiffs`, which a later Event may still refine. */
  openEdits: Edit[];
  /** Recently completed calls whose exact diffs may still come from a transcript. */
  awaitedDiffs: Pick<Call, 'callId' | 'number' | 'turn'>[];
  /** How long each open call has waited for the user. */
  callWaits: { readonly call: number; readonly ms: number }[];
  /** Recent calls that ended without the agent saying whether they failed. */
  unclearCalls: UnclearCall[];
  /** Recent commands that may have outlived their call. */
  background: BackgroundCommand[];
  /** Open calls that poll a background command. `of` is the call that launched it. */
  polls: (Pick<Call, 'startEvent' | 'callId'> & { readonly of: number | null })[];
  /** Requests that the agent has not closed, oldest first. Their outcome is `open` or `sent`. */
  openRequests: Request[];
  /** How long the latest call with each recent input took, oldest first. */
  recentDurations: [inputDigest: string, ms: number | null][];
  /** The main agent's latest command, ignoring subagents. */
  lastCommand: LastCommand | null;
  /** The records behind `tests` and the file counts. */
  ledger: Ledger;
}

/** The properties of a {@link Call} that a list of sessions shows. */
export type LastCommand = Pick<
  Call,
  'number' | 'turn' | 'text' | 'startedAt' | 'outcome' | 'errorLine' | keyof TestResult
>;

/** A call that has ended, but may yet turn out to have failed. */
type UnclearCall = [callId: string, number: number, turn: number | null, errorLine: string | null];

/** A command whose output and exit status may come after the end of its call. */
export interface BackgroundCommand {
  readonly call: Call;
  /** The agent's id for the running command, or null if it goes by the call's id. */
  readonly task: string | null;
  exitCode: number | null;
  /** The line to quote if it fails. */
  errorLine: string | null;
  /** Whether all of its output is known. */
  isComplete: boolean;
}

/** An Event's sort key within its session. */
export type EventOrder = readonly [epoch: number, seq: number, id: string];

/**
 * A row that an Event added or changed. Each kind of row is numbered from 1. Later Events mutate
 * the same object, so store it before adding the next Event.
 */
export type Change =
  | { readonly kind: 'turn'; readonly row: Readonly<Turn> }
  | { readonly kind: 'call'; readonly row: Readonly<Call> }
  /** Properties to overwrite in a call's row, once it's known how the call really ended. */
  | { readonly kind: 'correction'; readonly row: Pick<Call, 'number'> & Partial<Call> }
  | { readonly kind: 'request'; readonly row: Readonly<Request> }
  | { readonly kind: 'usage'; readonly row: Readonly<Usage> }
  | { readonly kind: 'message'; readonly row: Readonly<Message> }
  | { readonly kind: 'edit'; readonly row: Readonly<Edit> }
  | { readonly kind: 'commit'; readonly row: Readonly<Commit> };

/** Returns the state of a session before its first Event. */
export function emptyActivity(source: string, session: string): SessionActivity {
  return {
    source,
    session,
    agent: '',
    last: null,
    startedAt: 0,
    lastAt: 0,
    endedAt: null,
    folder: null,
    project: null,
    worktree: null,
    isProjectRecorded: false,
    remote: null,
    branch: null,
    branches: [],
    clockAheadMs: 0,
    label: null,
    firstPrompt: null,
    outcome: null,
    model: null,
    modelAt: 0,
    busyAt: 0,
    readyAt: 0,
    notice: null,
    turns: 0,
    calls: 0,
    failedCalls: 0,
    requests: 0,
    usages: 0,
    messages: 0,
    edits: 0,
    commits: 0,
    hasText: false,
    toolMs: 0,
    waitedMs: 0,
    ...NO_TOKENS,
    ...NO_WORK,
    recentTurns: [],
    openCalls: [],
    openEdits: [],
    awaitedDiffs: [],
    callWaits: [],
    unclearCalls: [],
    background: [],
    polls: [],
    openRequests: [],
    recentDurations: [],
    lastCommand: null,
    ledger: {
      commands: [],
      files: [],
      testRuns: [],
      committingCalls: [],
      uncountedFrom: null,
    },
  };
}

/** Longer strings are truncated in rows. The Event keeps the full text. */
const MAX_TEXT_LENGTH = 1000;

/** The Event being added, and the activity that it updates. */
export interface Step {
  readonly activity: SessionActivity;
  readonly event: AepEvent;
  readonly data: JsonObject;
  readonly time: number;
  /** Reports a row that is new or has changed. */
  readonly changed: (change: Change) => void;
}

/** Returns the member at a path. It accepts any value, because payloads are not checked. */
export function memberAt(
  data: JsonValue | undefined,
  ...path: readonly string[]
): JsonValue | undefined {
  return path.reduce(own, data);
}

/** Returns the string at a path, truncated for a row, or null if it's missing or empty. */
export function stringAt(data: JsonValue | undefined, ...path: readonly string[]): string | null {
  const value = memberAt(data, ...path);
  if (typeof value !== 'string' || value === '') return null;
  // Don't split a surrogate pair.
  return value.length > MAX_TEXT_LENGTH
    ? value.slice(0, MAX_TEXT_LENGTH).replace(/[\uD800-\uDBFF]$/, '')
    : value;
}

/**
 * Returns the number at a path if it is between 0 and 2^53, or null. Larger numbers could add up to
 * infinity, which JSON cannot store.
 */
export function numberAt(data: JsonValue | undefined, ...path: readonly string[]): number | null {
  const value = memberAt(data, ...path);
  return typeof value === 'number' && value >= 0 && value <= Number.MAX_SAFE_INTEGER ? value : null;
}
