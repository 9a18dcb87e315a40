import type { HistoryReader, SearchPage, SearchQuery } from '@aepkit/history';

/** Hits that one answer counts. The search itself ends a page after bounded work, so an answer can have fewer. */
const PAGE_HITS = 500;
const PAGES = 4;
/** Width of a bar of the histogram. */
const STEP_MS = 600_000;

/** Numbers of hits by what they have in common. */
export interface HitCounts {
  readonly hits: number;
  /** Earliest time that was counted, in milliseconds since 1970. Undefined: all of it. */
  readonly from: number | undefined;
  /** `before` for the next answer. Undefined: nothing is left to count. */
  readonly next: number | undefined;
  /** `turn` has keys such as `12 3`: session and number. `time` has the start of each ten minutes. */
  readonly by: Readonly<Record<'session' | 'agent' | 'tool' | 'outcome' | 'place' | 'turn' | 'time', Readonly<Record<string, number>>>>;
}

/** Counts what a search finds, the newest first, until a bounded amount of work is done. */
export async function countHits(search: (query: SearchQuery) => ReturnType<HistoryReader['search']>, query: SearchQuery): Promise<HitCounts> {
  const tallies = { session: new Map<string, number>(), agent: new Map<string, number>(), tool: new Map<string, number>(), outcome: new Map<string, number>(), place: new Map<string, number>(), turn: new Map<string, number>(), time: new Map<string, number>() };
  const add = (name: keyof typeof tallies, key: string | number | undefined): void => {
    if (key !== undefined && key !== '') tallies[name].set(String(key), (tallies[name].get(String(key)) ?? 0) + 1);
  };
  let hits = 0;
  let from: number | undefined;
  let page: SearchPage | undefined;
  for (let pages = 0; pages < PAGES && (page === undefined || page.next !== undefined); pages += 1) {
    page = await search({ ...query, ...(page?.next === undefined ? {} : { before: page.next }), limit: PAGE_HITS });
    hits += page.hits.length;
    for (const { event: { event }, session, turn, call, found } of page.hits) {
      const time = Date.parse(event.time);
      from = Math.min(from ?? time, time);
      add('session', session);
      add('agent', event.agent);
      add('tool', call?.tool);
      add('outcome', call?.outcome ?? turn?.outcome);
      add('place', found?.place);
      add('turn', `${session ?? ''} ${turn?.number ?? ''}`);
      add('time', Math.floor(time / STEP_MS) * STEP_MS);
    }
  }
  const by = Object.fromEntries(Object.entries(tallies).map(([name, tally]) => [name, Object.fromEntries(tally)])) as HitCounts['by'];
  return { hits, from: page?.next === undefined ? undefined : from, next: page?.next, by };
}
