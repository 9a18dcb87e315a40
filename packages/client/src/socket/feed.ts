import type { WireEvent } from '@aepkit/envelope';

import type { SubscribeOptions } from '../resume/subscription.js';

/** A subscription is `live` once it has caught up with the stored Events. */
export type FeedState = 'offline' | 'replaying' | 'live';

/** Sees a subscription's Events as they arrive, however slowly its loop reads. Must not throw. */
export interface Feed {
  receive(wire: WireEvent): void;
  setState(state: FeedState): void;
}

/** Runs a subscription for a feed alone, until its signal aborts. Rejects if it's refused. */
export type Follow = (options: SubscribeOptions, feed: Feed) => Promise<void>;
