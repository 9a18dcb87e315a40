import { hostname } from 'node:os';

import { mayAccessSender, OWNER, type Principal } from '@aepkit/access';
import type { History, HistoryReader, SessionSummary } from '@aepkit/history';
import { RouteError } from '@aepkit/plugin';

import type { SessionName } from './session-name.js';

type Summaries = Pick<HistoryReader, 'sessions'>;

/** Looks a session up by name, whoever sent it. Different agents may use the same session id. */
export async function findSummary(
  history: Summaries,
  { agent, session }: SessionName,
): Promise<SessionSummary | undefined> {
  const summaries = await history.sessions({ session });
  return summaries.find((summary) => summary.agent === agent);
}

/** Like {@link findSummary}, but only among the owner's sessions. */
export async function findOwnSummary(
  history: Summaries,
  { agent, session }: SessionName,
): Promise<SessionSummary | undefined> {
  const summaries = await history.sessions({ session, senders: [OWNER] });
  return summaries.find((summary) => summary.agent === agent);
}

/** @throws {@link RouteError} `unknown-session` if it doesn't exist, or the caller can't see it. */
export async function requireSummary(
  history: Summaries,
  sessionId: number,
  caller: Principal,
): Promise<SessionSummary> {
  const [summary] = await history.sessions({ sessionId });
  if (summary === undefined || !mayAccessSender(caller, summary.sender)) {
    throw new RouteError(404, 'unknown-session', 'there is no such session');
  }
  return summary;
}

/** Marks a session's results as seen, which clears even a failure from "Your turn". */
export async function markSeen(
  history: Pick<History, 'mark'>,
  { sessionId, marks }: SessionSummary,
): Promise<void> {
  const seenAt = Date.now();
  if (seenAt > marks.seenAt) await history.mark(sessionId, { seenAt });
}

/** Returns the host in the `source` of this machine's sessions. */
export function localHost(): string {
  return hostname() || 'localhost';
}
