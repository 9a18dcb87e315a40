import type { AepEvent, JsonObject, JsonValue } from '@aepkit/envelope';
import { own } from '@aepkit/utils';

import type { Ledger } from './ledger.js';
import type { RecentInput } from './recent-inputs.js';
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

/** With `cancelling` and `pausing`, the agent is asked to, but has not done it yet. */
export type PhaseName = (typeof PHASE_NAMES)[number];

/** How a turn differs from one that simply works. */
export interface Phase {
  readonly name: PhaseName;
  /** Milliseconds since 1970. */
  readonly since: number;
  /** Number of the turn. */
  readonly turn: number;
}

/**
 * State of one session after the Events read so far. It is plain JSON: store it, and continue from
 * it later.
 *
 * Times are in milliseconds since 1970. The size has a limit: the counts are those of the whole
 * session, but the lists contain only what a later Event can still change.
 */
export interface SessionActivity extends Tokens, Work {
  readonly source: string;
  readonly session: string;
  /** Such as `claude-code`. Empty before the first Event. */
  agent: string;
  /** Position of the last Event in the order of the session. */
  last: EventOrder | null;
  startedAt: number;
  lastAt: number;
  /** How far the time of the last Event was in the future at its arrival. 0: within a minute. */
  clockAheadMs: number;
  /** Null while the session can continue. */
  endedAt: number | null;
  /** Working folder. Agents report it from the capture level `redacted` on. */
  folder: string | null;
  /**
   * The folders that it has left, starting with the one where it began. Only present once it has
   * moved. After 20 of them, an empty string stands for the rest.
   */
  earlierFolders?: string[];
  /**
   * Top folder of the project in which the session began: its Git repository (the main checkout,
   * also for a worktree), or else its folder. Null if the capture level has left out the folder.
   */
  project: string | null;
  /** Top folder of the checkout that the session works in. Outside of Git, its folder. */
  worktree: string | null;
  /**
   * Whether the project was read from the repository while the session ran. Otherwise it's
   * inferred, and must not decide who may read the session.
   */
  isProjectRecorded: boolean;
  /** The repository's remote as the agent has reported it, such as `github.com/acme/web`. */
  remote: string | null;
  /** Git branch that the agent works on, or the short hash of a detached HEAD. */
  branch: string | null;
  /** The latest 32 branches with the time of each switch, oldest first. */
  branches: { readonly name: string; readonly since: number }[];
  /** Title that the session has in the agent. See `findTitle`. */
  label: string | null;
  /** The first prompt that names a task, as a title. */
  firstPrompt: { readonly text: string; readonly time: number } | null;
  /** The periods whose turns a person has taken back. Only present after a rewind. */
  rewinds?: { readonly since: number; readonly until: number }[];
  /** How the latest turn has ended. Null while it's open, and before the first one. */
  outcome: Outcome | null;
  model: string | null;
  /** When the model was last reported. */
  modelAt: number;
  /** Start of work outside of any turn, such as a shell command of the person. 0: there is none. */
  busyAt: number;
  /** When such work last ended, or the session was last resumed. 0: never. */
  readyAt: number;
  /** If a notice has started the latest turn: its number, and the person's prompt before it. */
  notice: { readonly turn: number; readonly prompt: string | null } | null;
  /** Set once a turn is asked to stop or pause. That turn may have ended. */
  phase?: Phase;
  /** Number of calls when the latest pause was asked for. Only later ones wait in that pause. */
  callsBeforePause?: number;
  /** Absent if the next request can't reuse a cached prompt, as after a compaction. */
  lastResponse?: LastResponse;
  /** Session of the agent that started this one. */
  parent: string | null;
  /** The session that this one has taken over from, with a handoff. */
  continues?: string;
  turns: number;
  calls: number;
  failedCalls: number;
  /** Number of questions to a person, not of requests to a model. */
  requests: number;
  /** Number of `Usage` rows. */
  usages: number;
  /** Numbers of `Message`, `Edit` and `Commit` rows. */
  messages: number;
  edits: number;
  commits: number;
  /** Whether the capture level has left text in a turn, a message or a call. */
  hasText: boolean;
  /** Time in tools. Calls that run at the same time count separately. */
  toolMs: number;
  /** Time that the agent waited for an answer of a person. Waits at the same time count once. */
  waitedMs: number;
  /** Latest turns by their start, oldest first. */
  recentTurns: Turn[];
  /** Calls without a reported end, oldest first. */
  openCalls: Call[];
  /** Edits of open calls, and of `awaitedDiffs`. A later Event may say more about them. */
  openEdits: Edit[];
  /** Latest completed calls whose exact diffs may still come from a transcript. */
  awaitedDiffs: Pick<Call, 'callId' | 'number' | 'turn'>[];
  /** How long open calls have waited for a person, by the number of the call. */
  callWaits: { readonly call: number; readonly ms: number }[];
  /** Latest calls that ended, but whose agent cannot say whether they failed. */
  unclearCalls: UnclearCall[];
  /** Latest commands that may have outlasted their call. */
  background: BackgroundCommand[];
  /** Open calls that ask for the output of such a command. `of` is the number of its call. */
  polls: (Pick<Call, 'startEvent' | 'callId'> & { readonly of: number | null })[];
  /** Requests that the agent has not closed, oldest first. Their outcome is `open` or `sent`. */
  openRequests: Request[];
  /** Inputs of the latest calls, oldest first. */
  recentInputs: RecentInput[];
  /** The latest command of the agent itself, not of a subagent. */
  lastCommand: LastCommand | null;
  /** The records behind `tests` and the numbers of files. */
  ledger: Ledger;
}

/** The properties of a {@link Call} that a list of sessions shows. */
export type LastCommand = Pick<
  Call,
  'number' | 'turn' | 'text' | 'startedAt' | 'outcome' | 'errorLine' | keyof TestResult
>;

/** The latest response of a model, whose prompt stays in the cache for `cacheMs`. */
export interface LastResponse extends Pick<Usage, 'time' | 'model' | 'inputTokens'> {
  readonly cacheMs: number;
}

/** A call that has ended, but may turn out to have failed. It names its `Call` row. */
type UnclearCall = [callId: string, number: number, turn: number | null, errorLine: string | null];

/** A command whose output and exit status may come after the end of its call. */
export interface BackgroundCommand {
  readonly call: Call;
  /** The agent's id of the running command. Null if the call's own id has to do. */
  readonly task: string | null;
  exitCode: number | null;
  /** The line to quote if it fails. */
  errorLine: string | null;
  /** Whether its output is known up to its end. */
  isComplete: boolean;
}

/** Place of an Event in the order of its session. */
export type EventOrder = readonly [epoch: number, seq: number, id: string];

/**
 * A row that an Event added or changed. Rows of one kind have numbers from 1. Later Events change
 * the same row object, so store the row before you add the next Event.
 */
export type Change =
  | { readonly kind: 'turn'; readonly row: Readonly<Turn> }
  | { readonly kind: 'call'; readonly row: Readonly<Call> }
  /** A transcript has told how a call really ended: set these properties of its row. */
  | { readonly kind: 'correction'; readonly row: Pick<Call, 'number'> & Partial<Call> }
  | { readonly kind: 'request'; readonly row: Readonly<Request> }
  | { readonly kind: 'usage'; readonly row: Readonly<Usage> }
  | { readonly kind: 'message'; readonly row: Readonly<Message> }
  | { readonly kind: 'edit'; readonly row: Readonly<Edit> }
  | { readonly kind: 'commit'; readonly row: Readonly<Commit> };

/** Returns the activity of a session without Events. */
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
    parent: null,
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
    recentInputs: [],
    lastCommand: null,
    ledger: {
      commands: [],
      files: [],
      testRuns: [],
      committingCalls: [],
      committedAt: 0,
      uncountedFrom: null,
    },
  };
}

/** Rows contain only the beginning of a longer string. The Event has all of it. */
const MAX_TEXT_LENGTH = 1000;

/** The Event that is being added, and the activity it is added to. */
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

/** Returns the string at a path, cut to the length for rows, or null if it is missing or empty. */
export function stringAt(data: JsonValue | undefined, ...path: readonly string[]): string | null {
  const value = memberAt(data, ...path);
  if (typeof value !== 'string' || value === '') return null;
  // A cut must not leave half a character.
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
