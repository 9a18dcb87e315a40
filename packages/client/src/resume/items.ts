import {
  comparePositions,
  type EventItem,
  type ExhaustedItem,
  type InvalidItem,
  type Position,
  positionOf,
  type WireEvent,
  type WithheldItem,
} from '@aepkit/envelope';
import { attributesOf, SealedEvent } from '@aepkit/envelope/internal';
import { defined } from '@aepkit/utils';

import type { Missing, Verdict } from './memory.js';
import type { ResumeMode } from './resume-plan.js';

/**
 * Why Events may be missing. `after` is the position in the {@link GapItem}.
 *
 * - `exhausted`: the endpoint reported that it no longer has the Events after `after`.
 * - `not-stored`: a replay contained neither the Event at `after` nor the next one,
 *   or the endpoint has no replay buffer.
 * - `not-listed`: the request could not name every session, and the endpoint rejected `all`. Events
 *   of other sessions may be missing.
 * - `stale-cursor`: the endpoint has lost or dropped Events since the cursor, and sends the rest.
 *   If the cursor is from an unrelated log, the subscription resumes by position instead.
 * - `dropped`: only in the subscription model, where `best_effort` drops a slow consumer's events.
 */
export type GapReason = 'exhausted' | 'not-stored' | 'not-listed' | 'stale-cursor' | 'dropped';

/**
 * An Event. `position` is absent if the Event has none.
 *
 * - `replaces`: the Event was received before, with a lower `capture`.
 * - `redelivered`: the Event was received before, and its emitter has sent it again. Occurs only
 *   with the option `redeliveries`.
 */
export interface ReceivedItem extends EventItem {
  readonly position?: Position;
  readonly replaces: boolean;
  readonly redelivered?: true;
}

/** Events may be missing in the session, after `after` and before `earliest` if these are known. */
export interface GapItem extends Partial<Missing> {
  readonly type: 'gap';
  readonly reason: GapReason;
}

/**
 * The endpoint has rejected the client permanently. `code` and `detail` come from the endpoint, so
 * do not trust them.
 */
export interface Rejected {
  readonly type: 'rejected';
  readonly code: string;
  readonly detail: string;
  /** The HTTP status, if there was a response. */
  readonly status?: number;
}

/**
 * The end of a connection. The next attempt starts after `retryInMs` milliseconds. Without
 * `retryInMs`, there is no further attempt.
 */
export interface Closed<Reason extends string = string> {
  readonly type: 'closed';
  readonly reason: Reason;
  readonly detail?: string;
  /** The HTTP status, if there was a response. */
  readonly status?: number;
  /** The WebSocket close code. */
  readonly code?: number;
  readonly retryInMs?: number;
}

/**
 * What happens to a subscription's `name`. An `open` follows once it reads again.
 *
 * - `waiting`: another process holds the name, and this one takes over when that ends.
 * - `lost`: this process was silent for longer than `holdMs`, so another one has taken over, and
 *   handles its last Events again. This one now waits for its turn.
 * - `reset`: the name was moved, and the subscription continues from the new place.
 */
export interface NameStatus {
  readonly type: 'waiting' | 'lost' | 'reset';
  readonly name: string;
}

/** What a subscription's `items()` yields. `Reason` is the transport's set of close reasons. */
export type ResumeItem<Reason extends string = string> =
  | Closed<Reason>
  | Rejected
  /** The endpoint accepted the request. `resume` shows how it asked for missed Events. */
  | { readonly type: 'open'; readonly resume: ResumeMode }
  | ReceivedItem
  | WithheldItem
  /** The endpoint's gap marker. A `gap` follows. */
  | ExhaustedItem
  | GapItem
  | NameStatus
  | InvalidItem;

/** What happens to a subscription besides its Events. */
export type SubscriptionStatus = Exclude<ResumeItem, ReceivedItem | Rejected>;

export function eventItem(wire: WireEvent, verdict: Exclude<Verdict, 'duplicate'>): ReceivedItem {
  const position = positionOf(attributesOf(wire));
  // A copy would have to parse the Event.
  if (SealedEvent.isIntact(wire)) {
    const redelivered = verdict === 'redelivered' || undefined;
    const members = defined({ replaces: verdict === 'replaces', position, redelivered });
    return Object.assign(wire, { type: 'event' } as const, members);
  }
  const replaces = verdict === 'replaces';
  const { event, json, received } = wire;
  let item: ReceivedItem =
    position === undefined
      ? { type: 'event', event, json, replaces }
      : { type: 'event', event, json, replaces, position };
  if (received !== undefined) item = { ...item, received };
  return verdict === 'redelivered' ? { ...item, redelivered: true } : item;
}

/**
 * Expands a gap marker (AEP-0003 §5) into two items.
 *
 * @param last the last Event's position, since a marker can stand between a session's Events
 */
export function exhaustedItems(
  { session, epoch, seq }: Position,
  requested: readonly Position[],
  last?: Position,
): [marker: ExhaustedItem, gap: GapItem] {
  const isLastBefore = last?.session === session && comparePositions(last, { epoch, seq }) < 0;
  const from = isLastBefore ? last : requested.find((position) => position.session === session);
  const after = from === undefined ? {} : { after: { epoch: from.epoch, seq: from.seq } };
  return [
    { type: 'exhausted', session, epoch, seq },
    { type: 'gap', reason: 'exhausted', session, ...after, earliest: { epoch, seq } },
  ];
}
