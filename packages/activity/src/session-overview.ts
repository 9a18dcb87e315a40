import type { SessionActivity } from './activity.js';
import { type SessionStatus, statusOf, waitingRequest } from './status.js';
import type { Call, Request, Tokens, Turn } from './rows.js';

type Identity = Pick<SessionActivity, 'source' | 'session' | 'agent' | 'folder' | 'branch' | 'model' | 'startedAt' | 'lastAt'>;
type Totals = Pick<SessionActivity, 'turns' | 'calls' | 'failedCalls' | 'toolMs' | 'waitedMs' | keyof Tokens>;

/** A session as a list shows it. Times are in milliseconds since 1970. */
export interface SessionOverview extends SessionStatus, Readonly<Identity>, Readonly<Totals> {
  /** Label, else the last part of the folder, else the beginning of the id. */
  readonly name: string;
  /** The latest turn. */
  readonly turn: Readonly<Turn> | null;
  /** The call that runs now. `usualMs` is how long the last call with the same input took. */
  readonly doing: (Pick<Call, 'tool' | 'text' | 'startedAt'> & { readonly usualMs: number | null }) | null;
  /** The oldest request that waits for an answer. */
  readonly asks: Pick<Request, 'tool' | 'text'> | null;
  /** Number of requests without a reported end, including expired ones. */
  readonly openRequests: number;
}

/** Characters of an id that tell it from others. */
const SHORT_ID_LENGTH = 8;

/** Returns what a list of sessions shows. For the parameters see {@link statusOf}. */
export function overviewOf(activity: SessionActivity, now: number, seenAt = 0): SessionOverview {
  const { source, session, agent, label, folder, branch, model, startedAt, lastAt, recentTurns, openCalls, openRequests } = activity;
  const { turns, calls, failedCalls, toolMs, waitedMs, inputTokens, outputTokens, cacheReadTokens, cacheWriteTokens } = activity;
  const running = openCalls.findLast(({ outcome }) => outcome === 'running');
  const [, , , usualMs = null] = activity.recentInputs.find(([digest]) => digest === running?.inputDigest) ?? [];
  const asked = waitingRequest(activity, now);
  return {
    ...{ source, session, agent, folder, branch, model, startedAt, lastAt },
    name: label ?? folder?.split(/[\\/]/).findLast((part) => part !== '') ?? session.slice(0, SHORT_ID_LENGTH),
    ...statusOf(activity, now, seenAt),
    turn: recentTurns.at(-1) ?? null,
    doing: running === undefined ? null : { tool: running.tool, text: running.text, startedAt: running.startedAt, usualMs },
    asks: asked === undefined ? null : { tool: asked.tool, text: asked.text },
    openRequests: openRequests.length,
    ...{ turns, calls, failedCalls, toolMs, waitedMs, inputTokens, outputTokens, cacheReadTokens, cacheWriteTokens },
  };
}
