import type { InvalidItem } from '@aepkit/envelope';

import type { Frame } from './frame.js';

/**
 * Why a message is invalid. This is also the `code` of the `error` frame that answers it.
 *
 * - `invalid-message`: the text is not a JSON object with a string `type`.
 * - `invalid-event`: the `type` has a dot, but the message is not a valid Event.
 * - `invalid-hello`: a `hello` has an unknown role, a member of the wrong type, or no
 *   `identity.agent` although the peer emits.
 * - `version-unsupported`: `versions` of a `hello` is not a list of strings, or is empty.
 * - `invalid-filter`: a `subscribe` has no valid `id`. `invalid-request` must not answer a
 *   `subscribe` (AEP-0003 §6.5).
 * - `limit-exceeded`: a `subscribe` is too long.
 * - `invalid-request`: the members of another frame are invalid (AEP-0003 §2).
 */
export type InvalidMessageCode =
  | 'invalid-message'
  | 'invalid-event'
  | 'invalid-hello'
  | 'version-unsupported'
  | 'invalid-filter'
  | 'limit-exceeded'
  | 'invalid-request';

export interface InvalidMessage extends InvalidItem<InvalidMessageCode> {
  /** The message's `type`, if it's a known frame type. */
  readonly frame?: Frame['type'];
  /** The frame's `id`, if it's valid. */
  readonly id?: string;
  /** The Event's `id`, if it has one. */
  readonly cause?: string;
  /** What the parser found, for the log. */
  readonly issue?: { readonly code: string; readonly path: string };
}

export function invalid(code: InvalidMessageCode, detail: string): InvalidMessage {
  return { type: 'invalid', code, detail };
}
