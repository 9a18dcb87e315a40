/** How many replays can read at a time. Each holds a page of the log in memory. */
export const MAX_TURNS = 32;
/** How many of those can be from one line. */
export const MAX_LINE_TURNS = 16;
/** Further turns for short replays, since a long scan that finds nothing keeps its turn. */
export const RESERVED_TURNS = 8;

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

/** A replay that asks for a turn. */
export interface Applicant {
  readonly sender: string;
  readonly pace: Pace;
  /** When the replay began, by any clock. */
  readonly startedAt: number;
  /** Called when its turn has started, or may be wanted. */
  readonly onChange: () => void;
}

interface Line {
  readonly key: string;
  readonly isShort: boolean;
  readonly running: Set<Applicant>;
  readonly waiting: Set<Applicant>;
  servesNewest: boolean;
}

/**
 * Bounds the memory that replays share. Each sender has a line for each pace, and the lines are
 * served in rotation, so a crowd in one of them doesn't hold up the others.
 *
 * A slow consumer looks fast until it has filled its socket's buffers. So within a line, every
 * other turn goes to the newest replay, which then needn't keep step with an earlier crowd.
 *
 * After a replay has lost its turn, a log that evicts out of order, such as one in memory, may
 * report a gap that's older than the replay.
 */
export class ReplayTurns {
  /** In the order in which they're served next. */
  readonly #lines = new Map<string, Line>();
  readonly #running = new Set<Applicant>();
  /** How many of those aren't short. */
  #longCount = 0;
  #waitingCount = 0;

  /** Joins a line. The turn may start at once. Pass a new object each time. */
  take(applicant: Applicant): Turn {
    const key = `${applicant.pace} ${applicant.sender}`;
    const line = this.#lines.get(key) ?? createLine(key, applicant.pace);
    this.#lines.set(key, line);
    line.waiting.add(applicant);
    this.#waitingCount += 1;
    this.#serve(line);
    if (line.waiting.has(applicant)) this.#notifyRunning();

    const isWanted = (): boolean => line.waiting.size > 0 || this.#isOversubscribed;
    return {
      get hasStarted() {
        return line.running.has(applicant);
      },
      get isWanted() {
        return isWanted();
      },
      end: () => this.#end(line, applicant),
    };
  }

  get #isOversubscribed(): boolean {
    return this.#waitingCount > 0 && !this.#hasRoom(false);
  }

  #hasRoom(isShort: boolean): boolean {
    if (this.#running.size >= MAX_TURNS + RESERVED_TURNS) return false;
    return isShort || this.#longCount < MAX_TURNS;
  }

  #end(line: Line, applicant: Applicant): void {
    const wasWaiting = line.waiting.delete(applicant);
    if (wasWaiting) this.#waitingCount -= 1;
    else if (!line.running.delete(applicant)) return;
    if (line.running.size + line.waiting.size === 0) this.#lines.delete(line.key);
    if (wasWaiting) return;
    this.#running.delete(applicant);
    if (!line.isShort) this.#longCount -= 1;
    for (const next of this.#lines.values()) if (this.#serve(next)) break;
  }

  /** Starts a turn of a line if there's room, and moves that line to the back. */
  #serve(line: Line): boolean {
    if (line.waiting.size === 0 || line.running.size >= MAX_LINE_TURNS) return false;
    const next = this.#hasRoom(line.isShort) ? findNext(line) : undefined;
    if (next === undefined) return false;
    line.servesNewest = !line.servesNewest;
    line.waiting.delete(next);
    this.#waitingCount -= 1;
    line.running.add(next);
    this.#running.add(next);
    if (!line.isShort) this.#longCount += 1;
    this.#lines.delete(line.key);
    this.#lines.set(line.key, line);
    if (this.#isOversubscribed) this.#notifyRunning();
    else next.onChange();
    return true;
  }

  #notifyRunning(): void {
    for (const { onChange } of this.#running) onChange();
  }
}

function createLine(key: string, pace: Pace): Line {
  return {
    key,
    isShort: pace === 'short',
    running: new Set(),
    waiting: new Set(),
    servesNewest: false,
  };
}

function findNext({ waiting, servesNewest }: Line): Applicant | undefined {
  let [next] = waiting;
  if (next === undefined || !servesNewest) return next;
  for (const other of waiting) if (other.startedAt > next.startedAt) next = other;
  return next;
}
