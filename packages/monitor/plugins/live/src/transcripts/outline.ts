// A session's outline is its start, name, turns, prompts, answers and tokens. That is a small part
// of its Events, and enough for the list, the costs and most searches, so an import stores it
// first. Both passes read all lines: an Event's id, links and redaction depend on earlier ones.
import { plainType, vendorName } from '@aepkit/activity';
import type { Ceilings, TranscriptStep } from '@aepkit/adapter-kit';

/** Returns whether a type of Event is in the outline. Subagents are, but their calls are not. */
export function isOutlineType(type: string): boolean {
  return /^(?:session\.|run\.|delegation\.|message\.submitted$)/.test(plainType(type));
}

/** Returns whether a step reports tokens and nothing else. */
export function isTokens({ events = [], surplus }: TranscriptStep): boolean {
  if (surplus !== undefined) return true;
  return events.length > 0 && events.every(({ type }) => vendorName(type) === 'run.usage');
}

/**
 * Returns the levels at which to read an outline. It has no requests, so if only those are stored
 * with text, as they are by default, there is no need to search the calls for secrets.
 */
export function toOutlineLevels({ ceiling, ceilings }: Ceilings): Ceilings {
  const attention = ceilings.attention === 'redacted' ? { attention: 'metadata' as const } : {};
  return { ceiling, ceilings: { ...ceilings, ...attention } };
}
