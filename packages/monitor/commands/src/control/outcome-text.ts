import type { CommandOutcome } from '@aepkit/client/control';
import type { AepEvent } from '@aepkit/envelope';
import { ownString, stringifyExactJson } from '@aepkit/utils';

/** Keyed by the phase that an Event reports, or else by its type. */
const RESULT_MESSAGES = new Map([
  ['paused', 'Paused.'],
  ['working', 'Resumed.'],
  ['run.cancelled', 'Stopped.'],
  ['session.ended', 'The session has ended.'],
]);

/** Describes the Event that ended a `--wait`. `isResult` is whether our command caused it. */
export function resultText({ type, data }: AepEvent, isResult: boolean): string {
  const fallback = isResult ? 'Confirmed.' : 'No longer waiting.';
  return RESULT_MESSAGES.get(ownString(data, 'phase') ?? type) ?? fallback;
}

export function outcomeJson(
  id: string,
  session: string,
  { type, ...rest }: CommandOutcome,
): string {
  return stringifyExactJson({ command: id, session, result: type, ...rest });
}
