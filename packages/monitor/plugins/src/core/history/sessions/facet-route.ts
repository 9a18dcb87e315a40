import { QUARTER_MS } from '@aepkit/history';
import { type Facets, ROUTES } from '@aepkit/model/api';
import { type AddRoute, mayReadContent } from '@aepkit/model/api/server';

import { getOrCreate } from '../aggregate.js';
import { Calendar } from '../days.js';
import { findingPredicate } from '../insights/index.js';
import type { People } from '../limited-history.js';
import type { Prices } from '../prices.js';
import { buildProjectNames, type CatalogReader, type Entry, totalCost } from './catalog.js';
import { matchAll, type Predicates, toPredicates } from './filter.js';

type Facet = Facets['agent'][number];
type Group = readonly [value: string, entries: readonly Entry[]];
type ValueGetter = (entry: Entry) => readonly string[] | string | null;

export function facetRoute(
  api: AddRoute,
  history: CatalogReader,
  prices: Prices,
  readPeople: () => People,
): void {
  api(ROUTES['GET /api/facets'], async ({ zone, ...filter }, caller) => {
    const predicates = {
      ...toPredicates(filter, caller),
      finding: await findingPredicate(history, prices, filter, caller),
      listed: ({ isEmpty }: Entry) => !isEmpty,
    };
    const formatDate = cacheDates(new Calendar(zone));
    const people = readPeople();
    const allEntries = await history.catalog.entries();
    const costs = await history.catalog.costs(allEntries);

    // A filter doesn't narrow its own values, or a person couldn't add a second one.
    const group = (name: keyof Predicates | 'day', values: ValueGetter): Group[] => {
      const otherPredicates = Object.entries(predicates).filter(([each]) => each !== name);
      return [...groupBy(matchAll(allEntries, Object.fromEntries(otherPredicates)), values)];
    };
    const toFacet = ([value, entries]: Group): Facet => ({
      value,
      sessions: entries.length,
      pinned: entries.filter(({ pinned }) => pinned).length,
      lastAt: entries.reduce((latest, { lastAt }) => Math.max(latest, lastAt), 0),
    });
    const buildFacets = (name: keyof Predicates, values: ValueGetter): Facet[] =>
      group(name, values).map(toFacet).sort(byCount);

    const names = buildProjectNames(allEntries);
    const projects = group('project', ({ project }) => project).map(([path, entries]) => ({
      ...toFacet([path, entries]),
      name: names.get(path) ?? path,
      cost: totalCost(entries, costs, filter),
    }));
    const days = group('day', ({ lastAt }) => formatDate(lastAt)).map(toFacet);
    const showsContent = mayReadContent(caller);
    return {
      project: showsContent ? projects.sort(byRecency) : [],
      branch: showsContent ? buildFacets('branch', ({ branches }) => branches).sort(byRecency) : [],
      agent: buildFacets('agent', ({ agent }) => agent),
      outcome: buildFacets('outcome', ({ state }) => state),
      person: buildFacets('person', ({ sender }) => people.get(sender) ?? sender),
      day: days.sort(byRecency),
    };
  });
}

function groupBy(entries: readonly Entry[], getValues: ValueGetter): Map<string, Entry[]> {
  const groups = new Map<string, Entry[]>();
  for (const entry of entries) {
    const values = getValues(entry) ?? [];
    for (const value of typeof values === 'string' ? [values] : values) {
      getOrCreate(groups, value, () => []).push(entry);
    }
  }
  return groups;
}

/** Formatting a date is slow. */
function cacheDates(calendar: Calendar): (time: number) => string {
  const dates = new Map<number, string>();
  return (time) => {
    const quarter = Math.floor(time / QUARTER_MS);
    return getOrCreate(dates, quarter, () => calendar.formatDate(time));
  };
}

function byCount(a: Facet, b: Facet): number {
  return b.sessions - a.sessions || byRecency(a, b);
}

function byRecency(a: Facet, b: Facet): number {
  return b.lastAt - a.lastAt;
}
