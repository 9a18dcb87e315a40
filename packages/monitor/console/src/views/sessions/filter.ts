// Reads the filter for Sessions and Insights from the URL. Parameter names match the API's.
import type { SessionFilter } from '@aepkit/model/api';
import { LIST_STATES } from '@aepkit/model/api/client';

import { minute } from '../../data/live.js';
import { startOfDay } from '../../lib/format.js';
import { currentUrl, readNumber, readQuery } from '../../lib/route.js';

export const ZONE = new Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Presets for the `days` parameter. */
export const PERIODS = new Map([
  [1, 'Today'],
  [7, 'Last 7 days'],
  [30, 'Last 30 days'],
  [90, 'Last 90 days'],
]);

export function readList(name: string): string[] {
  return currentUrl.value.searchParams.getAll(name);
}

/** Returns the start of a period of whole days that ends today. */
export function startOfPeriod(days: number): number {
  return Math.max(0, startOfDay(minute.value, 1 - days));
}

export function readFilter(): SessionFilter {
  const days = readNumber('days');
  return {
    project: readList('project'),
    branch: readList('branch'),
    agent: readList('agent'),
    outcome: LIST_STATES.filter((state) => readList('outcome').includes(state)),
    person: readQuery('person'),
    since: days === undefined ? readNumber('since') : startOfPeriod(days),
    until: readNumber('until'),
  };
}

const FILTER_NAMES = [
  'project',
  'branch',
  'agent',
  'outcome',
  'person',
  'days',
  'since',
  'until',
  'place',
  'finding',
  'about',
  'changed',
];

export function isFiltered(): boolean {
  return FILTER_NAMES.some((name) => readQuery(name) !== undefined);
}

/** Query changes that remove every filter, but keep the search. */
export const NO_FILTERS = Object.fromEntries(FILTER_NAMES.map((name) => [name, null]));
