import type { SubscribeRequest } from '@aepkit/binding';
import type { OptionNames } from '@aepkit/utils';

import type { SubscriptionStatus } from './items.js';
import type { PositionStore } from './positions.js';

/** The `subscribe` options that all transports share. */
export interface SubscribeOptions extends SubscribeRequest {
  /**
   * Continues where this name left off, on any machine. The collector keeps its place, which moves
   * past an Event once the loop asks for the next. So a crash or a `break` repeats Events, but
   * `close()` and `signal` don't, and nothing skips any.
   *
   * One process at a time holds a name, until its loop ends. Others wait and then take over, or
   * with `live: false`, fail with the reason `name-held`.
   *
   * The first use creates the name. It belongs to the token, and keeps its `filter` and `prefix`.
   * It has up to 64 letters, digits and `._-/`.
   */
  readonly name?: string | undefined;
  /**
   * Where a new `name` starts: a `Date`, Unix milliseconds, an ISO time, or `'now'` for only new
   * Events. It goes by arrival, and may start a few seconds early. An existing name ignores it.
   * @defaultValue all that's stored
   */
  readonly since?: Date | number | string | undefined;
  /**
   * How long a `name` stays with a process that has crashed or frozen, in milliseconds, from the
   * default up to an hour. A handler may await for any time. If it blocks the event loop, allow
   * five seconds more than it blocks in all for one Event.
   * @defaultValue 10_000
   */
  readonly holdMs?: number | undefined;
  /**
   * Only yields the sessions under this prefix, or under one of these, as named by
   * `emitter.session({ prefix })`. A prefix ends at a slash: `cust-7` and `cust-7/` both cover
   * `cust-7` and `cust-7/a`, but not `cust-70`. The `filter` applies too.
   * @defaultValue all sessions
   */
  readonly prefix?: string | readonly string[] | undefined;
  /**
   * How to resume without a usable cursor. `all` requests every stored Event and drops the known
   * ones, which misses nothing but also brings Events from before you subscribed. `positions` only
   * requests known sessions, and reports a `gap`.
   * @defaultValue `all` with `from: 'all'` or `live: false`, otherwise `positions`
   */
  readonly resume?: 'all' | 'positions' | undefined;
  /**
   * Also yields Events that their emitter resent, but not those repeated by a replay. Relays need
   * this (AEP-0003 §5).
   * @defaultValue false
   */
  readonly redeliveries?: boolean | undefined;
  /** Persists positions, so you can resume after a restart. Saved ones override `from`. */
  readonly positions?: PositionStore | undefined;
  /** Ends the subscription. The loop finishes without an error. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Called between iterations of the loop when a connection opens or ends, a message is invalid,
   * Events may be missing (`gap`), or a name is `waiting`, `lost` or `reset`. `withheld` means that
   * text is being left out because you have no token. Throw to end the loop. `items()` does not
   * call it.
   * @defaultValue a warning on the console for each kind of loss or wait
   */
  readonly onStatus?: ((status: SubscriptionStatus) => void) | undefined;
}

export const SUBSCRIBE_OPTIONS: OptionNames<SubscribeOptions> = {
  name: true,
  since: true,
  holdMs: true,
  resume: true,
  redeliveries: true,
  positions: true,
  signal: true,
  onStatus: true,
  filter: true,
  prefix: true,
  from: true,
  capture: true,
};
