import type { TransportIssue } from './transport.js';

/** Options of `flush` and `close`. */
export interface FlushOptions {
  /** Maximum wait in milliseconds. `Infinity` turns it off. Default 5,000. */
  readonly timeoutMs?: number;
}

/** Result of `flush` and `close`. */
export interface FlushOutcome {
  /**
   * Whether no Event is left in memory. All were delivered, stored in a spool (`spooled`) or lost
   * (`lost`).
   */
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
