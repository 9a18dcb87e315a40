import type { Principal } from '@aepkit/access';
import type { SessionSummary } from '@aepkit/history';
import type { Session } from '@aepkit/model/api';

import { viewSession } from '../views.js';
import { buildProjectNames, type CatalogReader, type Entry } from './catalog.js';
import { linkHandoffs } from './handoffs.js';

/**
 * Converts summaries to API sessions, adding cost, project name and handoffs. Skips
 * sessions that are still being rebuilt after an upgrade.
 */
export async function viewSessions(
  history: CatalogReader,
  summaries: readonly SessionSummary[],
  caller: Principal,
): Promise<Session[]> {
  if (summaries.length === 0) return [];
  const { catalog } = history;
  const allEntries = await catalog.entries();
  const ids = new Set(summaries.map(({ sessionId }) => sessionId));
  const entries = allEntries.filter(({ sessionId }) => ids.has(sessionId));
  const costs = await catalog.costs(entries);
  const names = buildProjectNames(allEntries);
  const projects = new Map(entries.map(({ sessionId, project }) => [sessionId, project]));

  const handoffs = linkHandoffs(allEntries);

  const now = Date.now();
  const sessions = summaries.flatMap((summary) => {
    const session = viewSession(summary, now, caller);
    if (session === undefined) return [];
    const projectName = names.get(projects.get(session.sessionId) ?? '') ?? null;
    return {
      ...session,
      ...handoffs.get(session.sessionId),
      projectName,
      cost: costs.get(session.sessionId),
    };
  });
  return await Promise.all(sessions.map((session) => withMovedResult(history, session, caller)));
}

/** Until its first turn, a session that continues one of the same agent shows that one's result. */
async function withMovedResult(
  history: CatalogReader,
  session: Session,
  caller: Principal,
): Promise<Session> {
  const { agent, continues, state, turn } = session;
  if (continues?.agent !== agent || turn !== null || state === 'working') return session;
  const [summary] = await history.sessions({ sessionId: continues.sessionId });
  const previous = summary && viewSession(summary, Date.now(), caller);
  if (previous === undefined || previous.outcome === null) return session;
  return { ...session, outcome: previous.outcome, turn: previous.turn };
}

/** Loads the full API session for each catalog entry, preserving their order. */
export async function loadSessions(
  history: CatalogReader,
  entries: readonly Entry[],
  caller: Principal,
): Promise<Session[]> {
  const sessionIds = entries.map(({ sessionId }) => sessionId);
  const results = await history.sessions({ sessionIds, limit: Infinity });
  const byId = new Map(results.map((summary) => [summary.sessionId, summary]));
  const summaries = sessionIds.flatMap((id) => byId.get(id) ?? []);
  return await viewSessions(history, summaries, caller);
}
