// Nobody should allow what they can't see, so whatever hides part of a request has to say so. The
// member holds no content, and survives at the capture level `metadata`.
import { elementsOf, own, ownString } from '@aepkit/utils';

/** The `attention.requested` member that holds a {@link ShownIn}. */
export const SHOWN_IN = 'aepkit.shown_in';
/** The `attention.requested` member that ties a request to its preview, by a digest. */
export const PREVIEW_DIGEST = 'aepkit.preview';

/**
 * Where a request can be seen in full: in its Event's `prompt`, in a `preview` served by the
 * monitor, or only in the agent's `terminal`. `nowhere` is for a program that has no terminal.
 */
export type ShownIn = 'prompt' | 'preview' | 'terminal' | 'nowhere';

/**
 * Returns where a request can be seen in full, or `undefined` if its payload doesn't say, as with
 * third-party emitters. An unknown value counts as `terminal`. A redacted permission prompt never
 * counts as complete, whatever its emitter claims.
 */
export function shownIn(payload: unknown): ShownIn | undefined {
  const location = own(payload, SHOWN_IN);
  const isRedacted =
    own(payload, 'kind') === 'permission' &&
    (ownString(payload, 'prompt') ?? '').includes('[REDACTED:');
  if (location === undefined) return isRedacted ? 'terminal' : undefined;
  if (location === 'prompt') return isRedacted ? 'preview' : location;
  return location === 'preview' || location === 'nowhere' ? location : 'terminal';
}

/** Whether a request's payload shows all of it, as far as anyone has said. */
export function isShownWhole(payload: unknown): boolean {
  return (shownIn(payload) ?? 'prompt') === 'prompt';
}

/**
 * Whether choosing an option requires seeing the whole request. A program can name a permission's
 * options however it likes, so this applies to all of them except `deny`.
 */
export function needsWholeText(payload: unknown, option: unknown): boolean {
  return own(payload, 'kind') === 'permission' ? option !== 'deny' : option === 'allow';
}

/** Whether some answer to a request requires seeing all of it. */
export function offersAllow(payload: unknown): boolean {
  const ids = elementsOf(own(payload, 'options')).map((option) => own(option, 'id'));
  return [undefined, ...ids].some((id) => needsWholeText(payload, id));
}

/** Returns how many bytes an altered Event has to leave free, so that it can still be marked. */
export function roomForMark(type: string): number {
  return type === 'attention.requested' ? `,"${SHOWN_IN}":"terminal"`.length : 0;
}
