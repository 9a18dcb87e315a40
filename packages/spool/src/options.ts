// Options and results of a spool, which is a queue of lines on disk.
/** Options of {@link Spool.drain}. */
export interface DrainOptions {
  /** Maximum number of lines in a batch. Default 500. */
  readonly maxLines?: number;
  /** Maximum size of a batch in bytes. A single line may be larger. Default 1 MiB. */
  readonly maxBytes?: number;
  /** Ends the drain after the current delivery. */
  readonly signal?: AbortSignal;
}

/** Result of {@link Spool.drain}. */
export interface DrainOutcome {
  /** Number of lines that were delivered and removed. */
  readonly delivered: number;
  /** Whether there are more lines. */
  readonly left: boolean;
  /** Another process is reading the spool, so nothing was done. */
  readonly busy: boolean;
}

/** A line to store. */
export interface SpoolLine {
  /** Must not be empty or contain line breaks. */
  readonly text: string;
  /** Whether the line is dropped first when the spool is full. Default false. */
  readonly expendable?: boolean;
}

/** Result of {@link Spool.append}. */
export interface AppendOutcome {
  /** Number of stored lines of this call. */
  readonly kept: number;
  /** Number of lines dropped by this call: stored expendable ones, and lines of this call without room. */
  readonly dropped: number;
}

/** Current size of a spool. */
export interface SpoolStats {
  /** Number of lines that wait. */
  readonly lines: number;
  /** Their size on disk in bytes, in whole blocks of 4,096. */
  readonly bytes: number;
  /** Number of lines dropped since the last {@link Spool.takeDropped}. */
  readonly dropped: number;
}

/** Options of {@link openSpool}. */
export interface SpoolOptions {
  /** Folder of the spool. It is created if necessary, with its parents, readable by their owner only. */
  readonly path: string;
  /**
   * Maximum size on disk, in bytes. Each append takes whole blocks of 4,096 bytes. Appends at the same time may exceed the limit together.
   * Default 64 MiB. `Infinity` turns it off.
   */
  readonly maxBytes?: number;
  /** Maximum size of a line, in bytes. Default 1 MiB. `Infinity` turns it off. */
  readonly maxLineBytes?: number;
  /** Whether an append waits for the disk, so that its lines survive a power cut. Default false. */
  readonly fsync?: boolean;
}

/** Throws RangeError unless each value is at least 1. */
export function checkLimits(limits: Readonly<Record<string, number>>): void {
  for (const [name, value] of Object.entries(limits)) if (!(value >= 1)) throw new RangeError(`${name} must be at least 1`);
}
