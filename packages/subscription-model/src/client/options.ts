import type { ResumeItem, SubscriptionStatus } from '@aepkit/client/resume';
import type { Capture } from '@aepkit/envelope';

import type { FilterSource } from '../filter.js';
import type { DeliveryMode, Message } from '../message.js';

/** Default limits of a client. */
export const LIMITS = {
  /** Time until the producer confirms a subscription, in milliseconds. Default: 15 s. */
  connectTimeoutMs: 15_000,
  /** Time after which a producer that answers no ping is given up. Default: 45 s. */
  idleTimeoutMs: 45_000,
  /** Maximum size of a message in bytes. Default: 4 MiB. */
  maxMessageBytes: 4_194_304,
  /** Maximum delay before the second attempt, in milliseconds. It doubles. Default: 500 ms. */
  minBackoffMs: 500,
  /** Maximum delay before an attempt, in milliseconds. Default: 30 s. */
  maxBackoffMs: 30_000,
};

/** Options of `connect`. `Infinity` turns a limit off. */
export interface ClientOptions extends Partial<Readonly<typeof LIMITS>> {
  /** Sent as `Authorization: Bearer`. Default: none. */
  readonly token?: string | undefined;
  /** Further request headers. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Closes the client. */
  readonly signal?: AbortSignal | undefined;
}

/** Keeps a cursor across restarts. */
export interface CursorStore {
  /** Called once, at the start of a subscription. */
  load(): Promise<string | undefined> | string | undefined;
  /** Called with the latest cursor. Calls never overlap. */
  save(cursor: string): Promise<void> | void;
}

/** Options of `subscribe`. */
export interface SubscribeOptions {
  /** A filter as defined by this draft, without its delivery options. Default: `{ types: '*' }`. */
  readonly filter?: FilterSource;
  /** Default: `replayable`. A relay without `--store` only accepts `best_effort`. */
  readonly delivery?: DeliveryMode;
  /**
   * Where to start without a saved cursor: after a cursor, or `all` for everything that an aepkit
   * endpoint has stored. Default: only new events.
   */
  readonly from?: 'all' | { readonly cursor: string };
  /** Highest capture level that an aepkit endpoint may send. Default: as stored. */
  readonly capture?: Capture;
  /**
   * `false` ends the subscription after the replay. If the producer doesn't mark its end, the
   * replay is over after `connectTimeoutMs` without an event. Default: `true`.
   */
  readonly live?: boolean;
  /** Default: the cursor is only in memory. */
  readonly cursorStore?: CursorStore;
  /** Ends the subscription. The loop finishes without an error. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Called between iterations of the loop when a connection opens or ends, or events may be missing
   * (`gap`). Throw to end the loop. `items()` does not call it.
   */
  readonly onStatus?: (status: SubscriptionStatus) => void;
}

/**
 * Why a connection ended.
 *
 * - `ended`: the producer ended the session or the subscription. `detail` has its reason.
 * - `cut`: the connection broke.
 * - `no-response`: there was no connection, or no response in time.
 * - `unavailable`: 408, 425, 429 or 5xx, or the producer cannot read its events now.
 * - `complete`: a request with `live: false` got its whole replay. The subscription has ended.
 */
export type ClosedReason = 'ended' | 'cut' | 'no-response' | 'unavailable' | 'complete';

/** An event of the producer. */
export interface MessageItem {
  readonly type: 'message';
  readonly message: Message;
  /** The message as received, with exact numbers above 2^53. */
  readonly text: string;
}

/** Something that happens in a subscription. */
export type ClientItem = MessageItem | Exclude<ResumeItem<ClosedReason>, { type: 'event' }>;
