import type { ResumeItem, SubscriptionStatus } from '@aepkit/client/resume';
import type { Capture } from '@aepkit/envelope';
import { type OptionNames } from '@aepkit/utils';

import type { FilterSource } from '../filter.js';
import type { DeliveryMode, Message } from '../message.js';

export const LIMITS = {
  /**
   * How long the producer has to confirm a subscription, in milliseconds.
   *
   * @defaultValue 15_000
   */
  connectTimeoutMs: 15_000,
  /**
   * How long the producer can stay silent, despite pings, before we reconnect, in milliseconds.
   *
   * @defaultValue 45_000
   */
  idleTimeoutMs: 45_000,
  /**
   * Maximum size of a message in bytes.
   *
   * @defaultValue 4 MiB
   */
  maxMessageBytes: 4_194_304,
  /**
   * Initial reconnect backoff in milliseconds, which doubles after each failure.
   *
   * @defaultValue 500
   */
  minBackoffMs: 500,
  /**
   * Maximum reconnect backoff in milliseconds.
   *
   * @defaultValue 30_000
   */
  maxBackoffMs: 30_000,
};

/** Set a limit to `Infinity` to disable it. */
export interface ClientOptions extends Partial<Readonly<typeof LIMITS>> {
  /** Sent as `Authorization: Bearer`. */
  readonly token?: string | undefined;
  /** Extra request headers. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Closes the client. */
  readonly signal?: AbortSignal | undefined;
}

export const CLIENT_OPTIONS: OptionNames<ClientOptions> = {
  token: true,
  headers: true,
  signal: true,
  ...LIMITS,
};

/** Keeps a cursor across restarts. */
export interface CursorStore {
  /** Called once, at the start of a subscription. */
  load(): Promise<string | undefined> | string | undefined;
  /** Called with the latest cursor. Calls never overlap. */
  save(cursor: string): Promise<void> | void;
}

export interface SubscribeOptions {
  /**
   * A filter as defined by this draft. `delivery` and `from` take precedence over its
   * `delivery_mode` and `from_cursor`.
   *
   * @defaultValue `{ types: '*' }`
   */
  readonly filter?: FilterSource;
  /**
   * The delivery mode. A relay rejects any but `best_effort`.
   *
   * @defaultValue the strongest mode that the producer offers (S-O12)
   */
  readonly delivery?: DeliveryMode;
  /**
   * Where to start without a saved cursor: after a cursor, or `all` for everything that a relay,
   * a collector or a `memoryStream` has stored.
   *
   * @defaultValue only new events
   */
  readonly from?: 'all' | { readonly cursor: string };
  /**
   * Highest capture level that an aepkit endpoint may send.
   *
   * @defaultValue as stored
   */
  readonly capture?: Capture;
  /**
   * `false` ends the subscription after the replay. If the producer doesn't mark its end, the
   * replay is over after `connectTimeoutMs` without an event.
   *
   * @defaultValue `true`
   */
  readonly live?: boolean;
  /** Persists the cursor, which is otherwise only kept in memory. */
  readonly cursorStore?: CursorStore;
  /** Ends the subscription. The loop finishes without an error. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Called between iterations of the loop when a connection opens or ends, events may be missing
   * (`gap`), or their text is `withheld`. Throw to end the loop. `items()` does not call it.
   *
   * @defaultValue a warning on the console for each kind of loss, and if the producer stays away
   */
  readonly onStatus?: (status: SubscriptionStatus) => void;
}

export const SUBSCRIBE_OPTIONS: OptionNames<SubscribeOptions> = {
  filter: true,
  delivery: true,
  from: true,
  capture: true,
  live: true,
  cursorStore: true,
  signal: true,
  onStatus: true,
};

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

/** An event from the producer. */
export interface MessageItem {
  readonly type: 'message';
  readonly message: Message;
  /** The message as received, with exact numbers above 2^53. */
  readonly text: string;
}

/** An event or a status change, as yielded by `items()`. */
export type ClientItem = MessageItem | Exclude<ResumeItem<ClosedReason>, { type: 'event' }>;
