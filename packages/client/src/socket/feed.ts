import type { WireEvent } from '@aepkit/envelope';

import type { SubscribeOptions } from '../resume/subscribe-options.js';
import type { DuplexConnection } from './duplex-connection.js';

/** A subscription is `live` once it has caught up with the stored Events. */
export type FeedState = 'offline' | 'replaying' | 'live';

/** Sees a subscription's Events as they arrive, however slowly its loop reads. Must not throw. */
export interface Feed {
  receive?(wire: WireEvent): void;
  /**
   * @param connection the subscription's own. Use no other: a connection keeps the login that it
   * was opened with, so an older one may belong to someone else
   */
  setState?(state: FeedState, connection: DuplexConnection): void;
  /** The endpoint has ended the subscription for good. */
  rejected?(): void;
}

/** Runs a subscription for a feed alone, until its signal aborts. Rejects if it's refused. */
export type Follow = (options: SubscribeOptions, feed: Feed) => Promise<void>;
