import type { Principal } from '@aepkit/access';
import type { HistoryReader, SearchPage, SearchQuery } from '@aepkit/history';

import { eventFor, mayReadTexts } from './content.js';

/** Hits that one answer counts. The search itself ends a page after bounded work, so an answer can have fewer. */
const PAGE_HITS = 500;
const PAGES = 4;
const GROUPS = ['session', 'agent', 'tool', 'outcome', 'place', 'turn', 'type', 'subject', 'severity', 'error', 'time'] as const;
type Group = (typeof GROUPS)[number];

/** Numbers of hits by what they have in common. */
export interface HitCounts {
  readonly hits: number;
  /** Earliest time that was counted, in milliseconds since 1970. Undefined: all of it. */
  readonly from: number | undefined;
  /** `before` for the next answer. Undefined: nothing is left to count. */
  readonly next: number | undefined;
  /** `turn` has keys such as `12 3`: session and number. `time` has the start of each step. */
  readonly by: Readonly<Record<Group, Readonly<Record<string, number>>>>;
}

/** Returns the `top` keys with the largest numbers. */
export function largest(tally: Readonly<Record<string, number>>, top: number): Readonly<Record<string, number>> {
  return Object.fromEntries(Object.entries(tally).sort(([, a], [, b]) => b - a).slice(0, top));
}

/** Counts what a search finds, the newest first, until a bounded amount of work is done. */
export async function countHits(search: (query: SearchQuery) => ReturnType<HistoryReader['search']>, query: SearchQuery, stepMs: number, reader: Principal): Promise<HitCounts> {
  const tallies = new Map(GROUPS.map((name) => [name, new Map<string, number>()]));
  const add = (name: Group, key: string | number | undefined): void => {
    const tally = tallies.get(name);
    if (key !== undefined && key !== '') tally?.set(String(key), (tally.get(String(key)) ?? 0) + 1);
  };
  let hits = 0;
  let from: number | undefined;
  let page: SearchPage | undefined;
  for (let pages = 0; pages < PAGES && (page === undefined || page.next !== undefined); pages += 1) {
    page = await search({ ...query, before: page?.next ?? query.before, limit: PAGE_HITS });
    hits += page.hits.length;
    for (const { event: stored, session, turn, call, found } of page.hits) {
      const { event } = eventFor(reader, stored);
      const time = Date.parse(event.time);
      from = Math.min(from ?? time, time);
      add('session', session);
      add('agent', event.agent);
      add('tool', call?.tool);
      add('outcome', call?.outcome ?? turn?.outcome);
      add('place', found?.place);
      add('turn', `${session ?? ''} ${turn?.number ?? ''}`);
      add('type', event.type);
      add('subject', event.subject);
      add('severity', event.severity ?? 'info');
      const ended = [call, turn].find((row) => row?.endEvent === event.id);
      if (mayReadTexts(reader)) add('error', ended?.error ?? undefined);
      add('time', Math.floor(time / stepMs) * stepMs);
    }
  }
  const by = Object.fromEntries([...tallies].map(([name, tally]) => [name, Object.fromEntries(tally)])) as HitCounts['by'];
  return { hits, from: page?.next === undefined ? undefined : from, next: page?.next, by };
}
