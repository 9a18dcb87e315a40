import { parseFilter } from '@aepkit/attr-match';
import { errorMessage } from '@aepkit/utils';

import { sentence } from '../../lib/format.js';

/** Returns what was typed as an attr-match filter. Anything but JSON is a list of types. */
export function toFilter(text: string): string | undefined {
  const trimmed = text.trim();
  if (trimmed.startsWith('{')) return trimmed;
  const types = trimmed.split(/[\s,]+/).filter(Boolean);
  if (types.length === 0) return undefined;
  return JSON.stringify({ type: types.length === 1 ? types[0] : types });
}

/** Returns what's wrong with a filter as it was typed, if anything. */
export function validateFilter(text: string): string | undefined {
  const filter = toFilter(text);
  try {
    if (filter !== undefined) parseFilter(filter);
    return undefined;
  } catch (error) {
    return sentence(errorMessage(error));
  }
}

/** Whether a valid filter passes every Event of the sessions that it passes at all. */
export function keepsSessionsWhole(filter = '{}'): boolean {
  return Object.keys(JSON.parse(filter) as object).every((name) => name === 'session');
}
