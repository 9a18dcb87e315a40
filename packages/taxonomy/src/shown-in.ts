// Nobody should allow what they can't see, so whatever hides part of a request has to say so. The
// member holds no content, and survives at the capture level `metadata`.
import { own, ownString } from '@aepkit/utils';

/** Member of `attention.requested` with a {@link ShownIn}. */
export const SHOWN_IN = 'aepkit.shown_in';

/**
 * The first place that shows everything that a call can do: the `prompt` of its Event, a
 * preview that the collector serves, or only the agent's terminal. `nowhere` is for a program's own
 * question, since it has no terminal to answer in.
 */
export type ShownIn = 'prompt' | 'preview' | 'terminal' | 'nowhere';

/**
 * Returns where a request is shown completely. Undefined if its payload does not say so, as with
 * other emitters. An unknown value counts as `terminal`. A redacted permission prompt never counts
 * as complete, whatever its emitter claims.
 */
export function shownIn(payload: unknown): ShownIn | undefined {
  const place = own(payload, SHOWN_IN);
  const isRedacted =
    own(payload, 'kind') === 'permission' &&
    (ownString(payload, 'prompt') ?? '').includes('[REDACTED:');
  if (place === undefined) return isRedacted ? 'terminal' : undefined;
  if (place === 'prompt') return isRedacted ? 'preview' : place;
  return place === 'preview' || place === 'nowhere' ? place : 'terminal';
}

/**
 * Returns whether only someone who sees all of a request may choose an option. A program can name a
 * permission's options however it likes, so this applies to all of them except `deny`.
 */
export function needsWholeText(payload: unknown, option: unknown): boolean {
  return own(payload, 'kind') === 'permission' ? option !== 'deny' : option === 'allow';
}
