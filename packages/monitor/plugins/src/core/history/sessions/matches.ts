// Groups search hits by session, and ranks them.
import type { HistoryReader, SearchHit, SearchQuery } from '@aepkit/history';
import type { SearchResult } from '@aepkit/model/api';

import type { Entry } from './catalog.js';

/** Stop searching a session after this many hits. */
export const MAX_SESSION_HITS = 100;
const PAGE_HITS = 500;
const SHOWN_HITS = 3;

/** Ignore agents' own history searches, which repeat both the query and its hits. */
const OWN_TOOL =
  /aepkit.{1,100}(?:search_history|list_sessions|read_session|read_changes|get_insights)$/;
const OWN_COMMAND = /(?:^|[\s;&|(])aep (?:search|sessions|show|insights)\b/;

type Match = Omit<SearchResult['hits'][number], 'matches'>;

/** Hits by session id, newest first. */
export type Matches = ReadonlyMap<number, readonly Match[]>;

/** What people and agents say tells more about a session than what its tools print. */
const WEIGHTS: Readonly<Record<Match['place'], number>> = {
  prompt: 6,
  answer: 4,
  command: 3,
  path: 3,
  error: 3,
  request: 2,
  thinking: 1,
  output: 1,
};

/**
 * Searches sessions, given newest first. After `maxHits`, it drops those older than the oldest
 * session with a hit, and finishes the rest. Returns the sessions that it searched.
 */
export async function searchSessions(
  history: HistoryReader,
  sessions: readonly Entry[],
  query: SearchQuery,
  maxHits = Infinity,
): Promise<{ readonly entries: readonly Entry[]; readonly matches: Matches }> {
  const matches = new Map<number, Match[]>();
  if (query.places?.length === 0) return { entries: sessions, matches };
  const needsMoreHits = ({ sessionId }: Entry): boolean =>
    (matches.get(sessionId)?.length ?? 0) < MAX_SESSION_HITS;
  let entries = sessions;
  let hitCount = 0;
  let before: number | undefined;
  for (let queue = entries; queue.length > 0; queue = entries.filter(needsMoreHits)) {
    const firstTime = queue.reduce((first, entry) => Math.min(first, entry.firstTime), Infinity);
    const page = await history.search({
      ...query,
      sessionIds: queue.map(({ sessionId }) => sessionId),
      since: Math.max(query.since ?? -Infinity, firstTime),
      before,
      limit: PAGE_HITS,
    });
    for (const hit of page.hits) hitCount += Number(addMatch(matches, hit));
    before = page.next;
    if (before === undefined) break;
    if (hitCount < maxHits) continue;
    entries = entries.slice(0, entries.findLastIndex((entry) => matches.has(entry.sessionId)) + 1);
  }
  return { entries, matches };
}

/** Returns whether the hit counts. */
function addMatch(matches: Map<number, Match[]>, hit: SearchHit): boolean {
  const { sessionId = 0, call } = hit;
  if (OWN_TOOL.test(call?.tool ?? '') || OWN_COMMAND.test(call?.text ?? '')) return false;
  const match = toMatch(hit);
  const sessionMatches = matches.get(sessionId) ?? [];
  if (sessionMatches.length >= MAX_SESSION_HITS) return false;
  // An agent's last message is also the summary of its turn, and a request repeats its call.
  if (sessionMatches.some(({ turn, text }) => turn === match.turn && text === match.text)) {
    return false;
  }
  sessionMatches.push(match);
  matches.set(sessionId, sessionMatches);
  return true;
}

function toMatch({ stored: { event }, turn, call, found }: SearchHit): Match {
  return {
    event: event.id,
    time: Date.parse(event.time),
    turn: turn?.number ?? null,
    tool: call?.tool ?? null,
    place: found?.place ?? 'path',
    text: found?.text ?? call?.text ?? '',
  };
}

/** Returns how well a session matches. Each further hit in the same place adds less. */
export function scoreMatches(matches: Matches, { sessionId }: Entry): number {
  const byPlace = Map.groupBy(matches.get(sessionId) ?? [], ({ place }) => place);
  let score = 0;
  for (const [place, hits] of byPlace) score += WEIGHTS[place] * (1 + Math.log10(hits.length));
  return score;
}

/** Picks distinct hits from as many different places as possible. */
export function pickHits(matches: readonly Match[]): Match[] {
  const distinct = [...new Map(matches.map((hit) => [hit.text, hit])).values()];
  const hits = distinct.toSorted((a, b) => WEIGHTS[b.place] - WEIGHTS[a.place] || a.time - b.time);
  const bestPerPlace = hits.filter((hit) => hit === hits.find(({ place }) => place === hit.place));
  return [...new Set([...bestPerPlace, ...hits])].slice(0, SHOWN_HITS);
}
