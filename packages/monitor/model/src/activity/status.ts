import type { LastCommand, Phase, SessionActivity } from './activity.js';
import { endedInError, toSessionOutcome } from './outcome.js';
import { findPhase } from './phase.js';
import { findWaitingRequests } from './request-outcome.js';
import type { Call, Outcome, Request, Tokens, Turn, Work } from './rows.js';
import { findUserPrompt } from './turns.js';

/** A session's state, from the point of view of the agent's user. */
export interface SessionStatus {
  /**
   * - `ended`: the session has ended.
   * - `asks-you`: the agent needs your decision to continue.
   * - `working`: a turn or other work is open, and the session was active within the last 30
   *   minutes.
   * - `failed`: the latest turn failed, or reached a usage limit.
   * - `quiet`: no activity for 30 minutes. Either the turn is still open, or it has ended and you
   *   have seen its result.
   * - `your-turn`: the agent has finished and waits for a prompt.
   */
  readonly state: 'ended' | 'asks-you' | 'working' | 'failed' | 'quiet' | 'your-turn';
  /** When this state began, in Unix milliseconds. */
  readonly since: number;
  /**
   * Whether the state is a guess, because the agent never reported the end of its work: `quiet`
   * during a turn or call, or `your-turn` after an unfinished turn.
   */
  readonly inferred: boolean;
}

/** A session is quiet after 30 minutes without activity. */
export const QUIET_AFTER_MS = 1_800_000;

/**
 * Returns a session's state at `now`. Times are in Unix milliseconds.
 *
 * @param seenAt when the user last looked at the session
 */
export function computeStatus(activity: SessionActivity, now: number, seenAt = 0): SessionStatus {
  const { endedAt, lastAt, recentTurns } = activity;
  if (endedAt !== null) return { state: 'ended', since: endedAt, inferred: false };
  const [request] = findWaitingRequests(activity, now);
  if (request !== undefined) return { state: 'asks-you', since: request.askedAt, inferred: false };

  // A time far in the future comes from a wrong clock, so it isn't a sign of life either.
  const isSilent = Math.abs(now - lastAt) >= QUIET_AFTER_MS;
  const workingSince = findStartOfWork(activity);
  if (workingSince !== undefined) {
    return isSilent
      ? { state: 'quiet', since: lastAt, inferred: true }
      : { state: 'working', since: workingSince, inferred: false };
  }

  const turn = recentTurns.at(-1);
  const endOfTurn = turn?.endedAt ?? lastAt;
  if (endedInError(turn)) return { state: 'failed', since: endOfTurn, inferred: false };
  const since = Math.max(activity.readyAt, endOfTurn);
  // A result stays "your turn" until you have seen it, however old it is.
  if (isSilent && seenAt >= since) return { state: 'quiet', since: lastAt, inferred: false };
  return { state: 'your-turn', since, inferred: turn?.outcome === 'unfinished' };
}

/**
 * Returns a turn for display. In a quiet session, an open turn appears `unfinished` as of the
 * agent's last activity. The stored row stays open, since the agent may continue.
 */
export function viewTurn<Row extends Pick<Turn, 'outcome' | 'startedAt' | 'endedAt'>>(
  turn: Row,
  status: SessionStatus,
): Row {
  if (status.state !== 'quiet' || turn.outcome !== 'working') return turn;
  return { ...turn, outcome: 'unfinished', endedAt: Math.max(turn.startedAt, status.since) };
}

/** Returns a call for display. Nothing appears to be running in a quiet or ended session. */
export function viewCall<Row extends Pick<Call, 'outcome'>>(
  call: Row,
  { state }: SessionStatus,
): Row {
  const isOver = state === 'quiet' || state === 'ended';
  return isOver && call.outcome === 'running' ? { ...call, outcome: 'unfinished' } : call;
}

/** Returns the start of the open turn, or else of a call or other work outside of any turn. */
function findStartOfWork({ recentTurns, openCalls, busyAt }: SessionActivity): number | undefined {
  const work =
    recentTurns.findLast(({ outcome }) => outcome === 'working') ??
    openCalls.findLast(({ turn, outcome }) => turn === null && outcome === 'running');
  return work?.startedAt ?? (busyAt > 0 ? busyAt : undefined);
}

type Identity = Pick<
  SessionActivity,
  | 'source'
  | 'session'
  | 'agent'
  | 'folder'
  | 'earlierFolders'
  | 'project'
  | 'worktree'
  | 'isProjectRecorded'
  | 'branch'
  | 'model'
  | 'startedAt'
  | 'lastAt'
  | 'clockAheadMs'
  | 'missingEvents'
>;
type Totals = Pick<
  SessionActivity,
  'turns' | 'calls' | 'failedCalls' | 'toolMs' | 'waitedMs' | keyof Tokens | keyof Work
>;

/** A session as it appears in lists. Times are in Unix milliseconds. */
export interface SessionOverview extends SessionStatus, Readonly<Identity>, Readonly<Totals> {
  /** How the latest turn ended. Null while the agent is working, and before the first turn. */
  readonly outcome: Outcome | null;
  /** The latest turn. If a notice started it, `prompt` is the user's previous prompt. */
  readonly turn: Readonly<Turn> | null;
  /** Only present if the latest turn finished with a plan for the user to approve. */
  readonly hasPlan?: true;
  /** The running call. `usualMs` is how long the last call with the same input took. */
  readonly doing:
    (Pick<Call, 'tool' | 'text' | 'startedAt'> & { readonly usualMs: number | null }) | null;
  /** The latest command, which shows what the agent was doing if it crashed. */
  readonly lastCommand: Readonly<LastCommand> | null;
  /** Only present if the open turn has been asked to stop or pause. */
  readonly phase?: Phase;
  /** The oldest request that is waiting for an answer. */
  readonly asks: Pick<Request, 'kind' | 'tool' | 'text'> | null;
  /** How many requests the agent hasn't closed, including expired ones and sent answers. */
  readonly openRequests: number;
}

/** Summarizes a session for lists. Takes the same parameters as {@link computeStatus}. */
export function toOverview(activity: SessionActivity, now: number, seenAt = 0): SessionOverview {
  const [request] = findWaitingRequests(activity, now);
  const status = computeStatus(activity, now, seenAt);
  const turn = activity.recentTurns.at(-1);
  const phase = findPhase(activity);
  const hasPlan = turn?.outcome === 'finished' && turn.number === activity.planTurn;
  return {
    source: activity.source,
    session: activity.session,
    agent: activity.agent,
    folder: activity.folder,
    ...(activity.earlierFolders && { earlierFolders: activity.earlierFolders }),
    project: activity.project,
    worktree: activity.worktree,
    isProjectRecorded: activity.isProjectRecorded,
    branch: activity.branch,
    model: activity.model,
    startedAt: activity.startedAt,
    lastAt: activity.lastAt,
    clockAheadMs: activity.clockAheadMs,
    ...(activity.missingEvents !== undefined && { missingEvents: activity.missingEvents }),

    ...status,
    outcome: toSessionOutcome(activity, turn && viewTurn(turn, status)),
    turn:
      turn === undefined
        ? null
        : { ...viewTurn(turn, status), prompt: findUserPrompt(activity, turn) },
    ...(hasPlan && { hasPlan }),
    doing: findRunningCall(activity, status),
    lastCommand: activity.lastCommand && viewCall(activity.lastCommand, status),
    ...(phase === undefined ? {} : { phase }),
    asks:
      request === undefined ? null : { kind: request.kind, tool: request.tool, text: request.text },
    openRequests: activity.openRequests.length,

    turns: activity.turns,
    calls: activity.calls,
    failedCalls: activity.failedCalls,
    toolMs: activity.toolMs,
    waitedMs: activity.waitedMs,
    inputTokens: activity.inputTokens,
    outputTokens: activity.outputTokens,
    cacheReadTokens: activity.cacheReadTokens,
    cacheWriteTokens: activity.cacheWriteTokens,
    ...pickWork(activity),
  };
}

/** Returns only the properties of {@link Work}. */
export function pickWork(work: Readonly<Work>): Work {
  const { tests, testsPassed, testsFailed, changedFiles, linesAdded, linesRemoved } = work;
  return { tests, testsPassed, testsFailed, changedFiles, linesAdded, linesRemoved };
}

function findRunningCall(
  { openCalls, recentDurations }: SessionActivity,
  status: SessionStatus,
): SessionOverview['doing'] {
  const call = openCalls.findLast((open) => viewCall(open, status).outcome === 'running');
  if (call === undefined) return null;
  const { tool, text, startedAt, inputDigest } = call;
  const [, usualMs = null] = recentDurations.find(([digest]) => digest === inputDigest) ?? [];
  return { tool, text, startedAt, usualMs };
}
