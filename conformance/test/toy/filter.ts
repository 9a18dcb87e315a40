import { isObject } from '@aepkit/utils';

import type { Has } from './traits.js';

export type Json = Record<string, unknown>;

const SEVERITIES: unknown[] = ['debug', 'info', 'notice', 'warning', 'error', 'critical'];
const DEFAULTS: Json = { severity: 'info', capture: 'metadata', epoch: 0 };

export function isValidFilter(has: Has, filter: unknown): filter is Json {
  const isLegalKey = (key: string): boolean =>
    key === 'seq'
      ? has('accepts filters on seq')
      : !['time', 'aep', 'traceparent', 'data'].includes(key) &&
        (/^[a-z\d]{1,20}$/.test(key) || has('accepts illegal filter keys'));
  const isBound = ([name, level]: [string, unknown]): boolean =>
    ['gte', 'lte'].includes(name) && SEVERITIES.includes(level);
  const isPredicate = (key: string, value: unknown): boolean =>
    isObject(value)
      ? key === 'severity' && Object.entries(value).every(isBound)
      : value !== '*' && [value].flat().length > 0;
  return (
    isObject(filter) &&
    Object.entries(filter).every(([key, value]) => isLegalKey(key) && isPredicate(key, value))
  );
}

export function matches(has: Has, { session, ...filter }: Json, event: Json): boolean {
  const holds = ([key, wanted]: [string, unknown]): boolean => {
    const actual =
      event[key] ?? (has('ignores the defaults of attributes') ? undefined : DEFAULTS[key]);
    if (actual === undefined) return has('matches absent attributes');
    if (!isObject(wanted)) return [wanted].flat().some((each) => equals(has, each, actual));
    const { gte = 'debug', lte = 'critical' } = wanted;
    const rank = SEVERITIES.indexOf(actual);
    const isTooHigh =
      rank > SEVERITIES.indexOf(lte) && !has('ignores the upper bound of a severity');
    return rank >= SEVERITIES.indexOf(gte) && !isTooHigh;
  };
  if (session !== undefined && !holds(['session', session])) return false;
  const results = Object.entries(filter).map(holds);
  return !results.includes(false) || (has('joins predicates with OR') && results.includes(true));
}

function equals(has: Has, wanted: unknown, actual: unknown): boolean {
  if (typeof wanted === 'string' && wanted.endsWith('.*')) {
    const cut = has('matches patterns without the dot') ? -2 : -1;
    return String(actual).startsWith(wanted.slice(0, cut));
  }
  return has('coerces values') ? String(wanted) === String(actual) : wanted === actual;
}
