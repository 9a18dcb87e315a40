import type { TransportIssue } from './transport.js';

export interface FlushOptions {
  /**
   * How long to wait in milliseconds, or `Infinity`. After that, `close` gives up on the Events
   * that are left. `flush` leaves them to be sent, but they no longer hold up the exit: a request
   * that takes over a second, and twice as long as the one before, is then aborted and retried. Its
   * Events may arrive twice, with the same ids.
   *
   * @defaultValue 5_000 for `flush`. `close` waits until 5 seconds pass without progress, or the
   * endpoint refuses the token or asks for a longer pause
   */
  readonly timeoutMs?: number | undefined;
}

/** Result of `flush` and `close`. */
export interface FlushOutcome {
  /** Whether every Event has left memory, by being delivered, spooled or lost. Check `lost` too. */
  readonly done: boolean;
  /** Number of Events that are still in memory. After `close`, they are lost. */
  readonly left: number;
  readonly leftBytes: number;
  /**
   * Number of Events in a spool, including those of other programs. They are sent when the spool is
   * opened again.
   */
  readonly spooled: number;
  /**
   * Number of Events lost since the emitter was created. A spool reports its own losses to
   * `onDropped` and `onRejected`.
   */
  readonly lost: number;
  /** The last transport error, if Events are undelivered or were lost because of it. */
  readonly issue?: TransportIssue;
}
