import type { FairBudget } from '@aepkit/binding';
import { comparePositions, type SeqPosition, sessionKey, type WireEvent } from '@aepkit/envelope';

import { type SharedBatch, type SourcePosition, sourcePositionOf } from '../delivery.js';
import type { Exhausted } from '../event-log.js';
import { isInLog } from '../log-order.js';
import { SessionAllowance } from './session-budget.js';

/** The positions of one source in one session that are still due. */
interface Span {
  readonly session: string;
  first: SeqPosition;
  /** Undefined if it's unknown. */
  last: SeqPosition | undefined;
  /** How many of its Events have yet to be sent, as far as that's known. */
  due: number;
  /** At most this many of them came out of order, such as resends of evicted ones. */
  late: number;
  /** How many evictions there had been at its latest marker. */
  checked: number;
  /** How many markers the last of those has caused. */
  markers: number;
  /** Whether it's known to have lost nothing to the last of those. */
  isIntact: boolean;
}

/** The Events of a batch that a catch-up reads from the log. */
interface Summary {
  readonly count: number;
  /** How many of them have no position. */
  readonly unsequenced: number;
  /** By `sessionKey`. */
  readonly spans: ReadonlyMap<string, Span>;
}

const SESSION_START: SeqPosition = { epoch: 0, seq: 0 };
const UNCHECKED = { late: 0, checked: 0, markers: 0, isIntact: false };

/** Consumers that are behind share their batches, and so this work. */
const summaries = new WeakMap<SharedBatch, Summary>();

/**
 * What a consumer has yet to get from the log. A log doesn't say which Events it has evicted, but a
 * gap marker has to name their session (AEP-0003 §5).
 */
export class Backlog {
  readonly #allowance: SessionAllowance | undefined;
  readonly #spans = new Map<string, Span>();
  /** How many Events are due. `Infinity` if that's unknown. */
  #count = 0;
  #unsequenced = 0;
  #evictions = 0;
  /** Whether every session with Events that are due has a span. */
  #hasAllSessions: boolean;

  /** @param budget undefined if the consumer needs no markers, since it has cursors */
  constructor(budget: FairBudget | undefined, connection: string) {
    this.#allowance = budget && new SessionAllowance(budget, connection);
    this.#hasAllSessions = budget !== undefined;
  }

  /** For a replay of everything, which doesn't know what's ahead. */
  static unknown(budget: FairBudget, connection: string): Backlog {
    const backlog = new Backlog(budget, connection);
    backlog.#hasAllSessions = false;
    backlog.stopCounting();
    return backlog;
  }

  /** How many Events the log no longer had, as far as that's known. Read it after the catch-up. */
  get dropped(): number {
    return this.#evictions === 0 || this.#count === Infinity ? 0 : Math.max(0, this.#count);
  }

  /** Whether Events may be missing that no marker has told of. Read it after the last marker. */
  get hasUnmarkedLoss(): boolean {
    if (this.#evictions === 0 || this.#count <= 0) return false;
    return this.#unsequenced > 0 || !this.#hasAllSessions;
  }

  add(batch: SharedBatch): void {
    const { count, unsequenced, spans } = summarize(batch);
    this.#count += count;
    if (this.#allowance === undefined) return;
    this.#unsequenced += unsequenced;
    for (const [key, span] of spans) {
      const known = this.#spans.get(key);
      if (known !== undefined) widen(known, span);
      else if (this.#allowance.take(key)) this.#spans.set(key, { ...span });
      else this.#hasAllSessions = false;
    }
  }

  /** Call this if a subscription ends, since some of the Events may no longer be wanted. */
  stopCounting(): void {
    this.#count = Infinity;
  }

  /** @param latest the last position that was sent, which may be all that's known of its session */
  recordEviction(latest: SourcePosition | undefined): void {
    this.#evictions += 1;
    const span = latest && this.#findSpan(sessionKey(latest), latest.session);
    if (latest !== undefined && span?.first === SESSION_START) {
      span.first = { epoch: latest.epoch, seq: latest.seq + 1 };
    }
  }

  /** Records an Event that's about to be sent. Returns the marker that has to precede it. */
  recordSent(wire: WireEvent): Exhausted | undefined {
    this.#count -= 1;
    if (this.#spans.size + this.#unsequenced + this.#evictions === 0) return undefined;
    const position = sourcePositionOf(wire);
    if (position === undefined && this.#unsequenced > 0) this.#unsequenced -= 1;
    const span = position && this.#findSpan(sessionKey(position), position.session);
    if (position === undefined || span === undefined) return undefined;
    span.due -= 1;
    const order = comparePositions(position, span.first);
    if (order < 0) return undefined;

    const { session, epoch, seq } = position;
    span.first = { epoch, seq: seq + 1 };
    return this.#followsHole(span, order > 0) ? { session, epoch, seq } : undefined;
  }

  /** Whether a span's next Event needs a marker. */
  #followsHole(span: Span, isJump: boolean): boolean {
    if (this.#evictions === 0) return false;
    if (span.checked < this.#evictions) Object.assign(span, { markers: 0, isIntact: false });
    span.checked = this.#evictions;
    // Evictions take the oldest first, so a session that goes on in order has lost nothing.
    // Without `last`, nobody knows whether this Event came late.
    span.isIntact ||= !isJump && span.last !== undefined && span.late + span.markers === 0;
    // With a filter, positions jump all the time, so each eviction explains only one jump. An Event
    // that came out of order can land inside the hole, and so explains another.
    if (!isJump || span.isIntact || span.markers > span.late) return false;
    span.markers += 1;
    return true;
  }

  /** Returns a marker for each session with a loss that no later Event has shown. */
  *finish(): Generator<Exhausted> {
    if (this.#evictions === 0) return;
    for (const { session, first, last, due, markers } of this.#spans.values()) {
      if (last === undefined) continue;
      const hasUnmarkedLoss = comparePositions(first, last) <= 0 || (due > 0 && markers === 0);
      if (hasUnmarkedLoss) yield { session, epoch: last.epoch, seq: last.seq + 1 };
    }
  }

  release(): void {
    this.#allowance?.release();
    this.#spans.clear();
  }

  /** After an eviction, a session without a span may lack anything since its start. */
  #findSpan(key: string, session: string): Span | undefined {
    const known = this.#spans.get(key);
    if (known !== undefined || this.#hasAllSessions || this.#evictions === 0) return known;
    if (this.#allowance?.take(key) !== true) return undefined;
    const span = { session, first: SESSION_START, last: undefined, due: 0, ...UNCHECKED };
    this.#spans.set(key, span);
    return span;
  }
}

function summarize(batch: SharedBatch): Summary {
  const cached = summaries.get(batch);
  if (cached !== undefined) return cached;
  const stored = batch.deliveries.filter(({ admission }) => isInLog(admission));
  const spans = new Map<string, Span>();
  const positions = stored.flatMap(({ wire }) => sourcePositionOf(wire) ?? []);
  for (const position of positions) {
    const { session } = position;
    const span = { session, first: position, last: position, due: 1, ...UNCHECKED };
    const key = sessionKey(position);
    const known = spans.get(key);
    if (known === undefined) spans.set(key, span);
    else widen(known, span);
  }
  const summary = { count: stored.length, unsequenced: stored.length - positions.length, spans };
  summaries.set(batch, summary);
  return summary;
}

function widen(span: Span, { first, last = first, due, late }: Span): void {
  span.due += due;
  span.late += comparePositions(first, span.last ?? first) > 0 ? late : due;
  if (comparePositions(first, span.first) < 0) span.first = first;
  if (comparePositions(last, span.last ?? last) > 0) span.last = last;
}
