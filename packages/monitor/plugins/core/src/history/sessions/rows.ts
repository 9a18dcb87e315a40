import { findProjectNames, type CatalogReader, type Entry } from './catalog.js';
import type { Principal } from '@aepkit/access';
import type { Session } from '@aepkit/api';
import type { SessionSummary } from '@aepkit/history';

import { viewSession } from '../views.js';
import { findConflict, findWriters } from './conflicts.js';
import { linkHandoffs } from './handoffs.js';


/**
 * Converts summaries to API sessions, adding cost, project name, handoffs and conflicts. Skips
 * sessions that are still being rebuilt after an upgrade.
 */
export async function viewRows(
  { catalog }: CatalogReader,
  summaries: readonly SessionSummary[],
  caller: Principal,
): Promise<Session[]> {
  if (summaries.length === 0) return [];
  const all = await catalog.entries();
  const ids = new Set(summaries.map(({ sessionId }) => sessionId));
  const entries = all.filter(({ sessionId }) => ids.has(sessionId));
  const costs = await catalog.costs(entries);
  const names = findProjectNames(all);
  const projects = new Map(entries.map(({ sessionId, project }) => [sessionId, project]));

  const handoffs = linkHandoffs(all);

  const now = Date.now();
  const writers = findWriters(all, now);
  return summaries.flatMap((summary) => {
    const session = viewSession(summary, now, caller);
    if (session === undefined) return [];
    const projectName = names.get(projects.get(session.sessionId) ?? '') ?? null;
    const conflict = findConflict(session.sessionId, writers);
    return {
      ...session,
      ...handoffs.get(session.sessionId),
      projectName,
      cost: costs.get(session.sessionId),
      conflict,
    };
  });
}

export async function findInConflict({ catalog }: CatalogReader): Promise<number[]> {
  const writers = findWriters(await catalog.entries(), Date.now());
  return writers.map(({ sessionId }) => sessionId).filter((id) => findConflict(id, writers));
}

/** Loads the full API session for each catalog entry, preserving their order. */
export async function readRows(
  history: CatalogReader,
  entries: readonly Entry[],
  caller: Principal,
): Promise<Session[]> {
  const sessionIds = entries.map(({ sessionId }) => sessionId);
  const found = await history.sessions({ sessionIds, limit: Infinity });
  const byId = new Map(found.map((summary) => [summary.sessionId, summary]));
  const summaries = sessionIds.flatMap((id) => byId.get(id) ?? []);
  return await viewRows(history, summaries, caller);
}

