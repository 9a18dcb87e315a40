/** How many replays can read at a time. Each holds a page of the log in memory. */
export const MAX_TURNS = 32;
/** How many of those can be from one line. */
export const MAX_LINE_TURNS = 8;

/**
 * What's known about a replay when it asks for a turn.
 *
 * - `short`: it has few offsets to read.
 * - `new`: it hasn't had a turn yet.
 * - `fast` and `slow`: how quickly its consumer took what it got in the last turn.
 */
export type Pace = 'short' | 'new' | 'fast' | 'slow';

/** The right to hold a page of the log. */
export interface Turn {
  readonly hasStarted: boolean;
  /** Whether another replay is waiting for it. */
  readonly isWanted: boolean;
  /** Finishes the turn, or stops waiting for it. Calling it again has no effect. */
  end(): void;
}

/** Tells a replay that its turn has started, or that it may be wanted. */
type Notify = () => void;

interface Line {
  readonly key: string;
  readonly running: Set<Notify>;
  readonly waiting: Set<Notify>;
}

/**
 * Bounds the memory that replays share. Each sender has a line for each pace, and the lines are
 * served in rotation, so a crowd in one of them doesn't hold up the others.
 */
export class ReplayTurns {
  /** In the order in which they're served next. */
  readonly #lines = new Map<string, Line>();
  readonly #running = new Set<Notify>();
  #waitingCount = 0;

  /** Joins a line. The turn may start at once. */
  take(sender: string, pace: Pace, onChange: () => void): Turn {
    const key = `${pace} ${sender}`;
    const line = this.#lines.get(key) ?? { key, running: new Set(), waiting: new Set() };
    this.#lines.set(key, line);
    const notify = (): void => onChange();
    line.waiting.add(notify);
    this.#waitingCount += 1;
    this.#serve(line);
    if (line.waiting.has(notify)) this.#notifyRunning();

    const isWanted = (): boolean =>
      line.waiting.size > 0 || (this.#waitingCount > 0 && this.#running.size >= MAX_TURNS);
    return {
      get hasStarted() {
        return line.running.has(notify);
      },
      get isWanted() {
        return isWanted();
      },
      end: () => this.#end(line, notify),
    };
  }

  #end(line: Line, notify: Notify): void {
    const wasWaiting = line.waiting.delete(notify);
    if (wasWaiting) this.#waitingCount -= 1;
    else if (!line.running.delete(notify)) return;
    if (line.running.size + line.waiting.size === 0) this.#lines.delete(line.key);
    if (wasWaiting) return;
    this.#running.delete(notify);
    for (const next of this.#lines.values()) if (this.#serve(next)) break;
  }

  /** Starts the first turn of a line if there's room, and moves that line to the back. */
  #serve(line: Line): boolean {
    const [next] = line.waiting;
    if (next === undefined || line.running.size >= MAX_LINE_TURNS) return false;
    if (this.#running.size >= MAX_TURNS) return false;
    line.waiting.delete(next);
    this.#waitingCount -= 1;
    line.running.add(next);
    this.#running.add(next);
    this.#lines.delete(line.key);
    this.#lines.set(line.key, line);
    // That may have been the last turn, which makes the others wanted.
    if (this.#waitingCount > 0 && this.#running.size >= MAX_TURNS) this.#notifyRunning();
    else next();
    return true;
  }

  #notifyRunning(): void {
    for (const notify of this.#running) notify();
  }
}
