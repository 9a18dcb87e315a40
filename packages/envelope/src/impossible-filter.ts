import { isObject } from '@aepkit/utils';

import { isEventType } from './event-type.js';
import { CAPTURES, isCapture, isSeverity, SEVERITIES, severityRank } from './levels.js';

interface Rule {
  readonly accepts: (value: unknown) => boolean;
  readonly advice: string;
}

const textRule = (accepts: (text: string) => boolean, advice: string): Rule => ({
  accepts: (value) => typeof value === 'string' && value !== '' && accepts(value),
  advice,
});
const ANY_TEXT = textRule(() => true, 'Use a string that is not empty');

const RULES: Readonly<Record<string, Rule>> = {
  type: textRule(
    // A pattern needs some type that starts with it, and a vendor's has four parts.
    (type) => isEventType(type.replace(/\.\*$/, '.a.a.a')),
    'Use a type such as run.failed or a pattern such as tool.*, and give each one separately',
  ),
  severity: {
    accepts: (value) => isSeverity(value) || (isObject(value) && !isEmptyRange(value)),
    advice: `From lowest to highest, the levels are ${SEVERITIES.join(', ')}`,
  },
  capture: { accepts: isCapture, advice: `Use one of ${CAPTURES.join(', ')}` },
  epoch: { accepts: (value) => typeof value !== 'string', advice: 'Use a number' },
  id: ANY_TEXT,
  session: ANY_TEXT,
  source: ANY_TEXT,
  agent: ANY_TEXT,
  run: ANY_TEXT,
  step: ANY_TEXT,
  cause: ANY_TEXT,
};

function isEmptyRange({ gte, lte }: Readonly<Record<string, unknown>>): boolean {
  return isSeverity(gte) && isSeverity(lte) && severityRank(gte) > severityRank(lte);
}

/**
 * Describes the first value in a filter that can only be a mistake. AEP allows such a filter
 * (AEP-0003 §6), so this is for flags and settings, and not for what a client sends.
 */
export function findImpossibleValue(filter: Readonly<Record<string, unknown>>): string | undefined {
  for (const [key, { accepts, advice }] of Object.entries(RULES)) {
    const value = [filter[key]].flat().find((each) => each !== undefined && !accepts(each));
    if (value === undefined) continue;
    const shown = typeof value === 'bigint' ? value : JSON.stringify(value);
    return `the ${key} ${shown} would match no Event. ${advice}`;
  }
  return undefined;
}

/**
 * Like {@link findImpossibleValue}, for a filter in a setting. An id may end in a slash, but since
 * `--session` takes that for a prefix, a server would more likely run for weeks and match nothing.
 */
export function findImpossibleSetting(
  filter: Readonly<Record<string, unknown>>,
): string | undefined {
  const hasPrefix = [filter.session]
    .flat()
    .some((id) => typeof id === 'string' && id.endsWith('/'));
  return hasPrefix ? 'session takes whole ids, and no prefix' : findImpossibleValue(filter);
}
