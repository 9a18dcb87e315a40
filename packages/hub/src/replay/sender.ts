import { setImmediate } from 'node:timers/promises';

import { senderOf } from '@aepkit/access/internal/principal';
import { NO_CURSOR } from '@aepkit/binding';
import { parseTimeCursor } from '@aepkit/binding/internal';
import { Wakeup } from '@aepkit/utils';

import { resolveCursor, toCheckpoint } from '../cursors.js';
import type { LogOffset } from '../event-log.js';
import type { HubState } from '../hub-state.js';
import { firstReplay, type ReplaySegment, type ReplayStart } from '../segments.js';
import { AllSessionsReplay } from './all-sessions.js';
import { Backlog } from './backlog.js';
import { OffsetReplay } from './by-offset.js';
import { PositionReplay } from './by-position.js';
import type { ReplayHost, ReplaySource } from './contracts.js';
import { GapReporter } from './gap-reporter.js';
import { SessionAllowance } from './session-budget.js';
import type { Pace, Turn } from './turns.js';
import { ReplayWrites, type Write } from './writes.js';

/** A replay of at most this many offsets doesn't wait behind longer ones. */
const SHORT_REPLAY = 1000;
/** A consumer is slow if its sink stays full for this long. */
const SLOW_DRAIN_MS = 500;

/**
 * Sends one segment from the log, in turns. It only holds a page during a turn. If another replay
 * wants that turn, it lets go of both: at the end of the page, or as soon as its sink is full.
 */
export class ReplaySender {
  readonly #hub: HubState;
  readonly #segment: ReplaySegment;
  readonly #host: ReplayHost;
  readonly #allowance: SessionAllowance;
  readonly #backlog: Backlog | undefined;
  readonly #gaps: GapReporter;
  /** Wakes on whatever can end a wait: a turn, a drained sink, or the end of a subscription. */
  readonly #changed = new Wakeup();
  #turn: Turn | undefined;
  /** Resolves once the sink has room again. */
  #draining: Promise<void> | undefined;
  /** The offset of the last write, until it has been sent as a checkpoint. */
  #checkpoint: LogOffset | undefined;

  constructor(hub: HubState, segment: ReplaySegment, host: ReplayHost) {
    this.#hub = hub;
    this.#segment = segment;
    this.#host = host;
    this.#allowance = new SessionAllowance(hub.sessionBudget, host.id);
    this.#backlog =
      segment.from?.type === 'all' ? Backlog.unknown(hub.sessionBudget, host.id) : segment.skipped;
    this.#gaps = new GapReporter(host, segment.subscriptions, this.#backlog);
  }

  isStopped(): boolean {
    return this.#host.writer.isClosed || this.#segment.subscriptions.every(({ closed }) => closed);
  }

  /** Resolves with the number of Events that a catch-up found evicted. */
  async send(): Promise<number> {
    try {
      const from = (await this.#answerCursor()) ?? this.#segment.from;
      // A cursor issued by another process can be ahead of this one.
      if (from === undefined || this.#countOffsets(from) <= 0) return 0;
      const hasHole = this.#findHole(from);
      if (hasHole !== undefined && (await hasHole)) this.#gaps.reportHole();
      await this.#sendInTurns(from);
      if (this.isStopped()) return 0;
      this.#gaps.finish();
      return this.#backlog?.dropped ?? 0;
    } finally {
      this.#release();
    }
  }

  /** Call this when a subscription has ended. */
  wake(): void {
    this.#changed.wake();
  }

  /** Frees what it shares with other replays, even if the log never answers. */
  abort(): void {
    this.#release();
    this.#changed.wake();
  }

  #release(): void {
    this.#turn?.end();
    this.#allowance.release();
    this.#backlog?.release();
  }

  /** Accepts or refuses a subscription's cursor. Returns where to start if it's accepted. */
  async #answerCursor(): Promise<ReplayStart | undefined> {
    const [requester] = this.#segment.subscriptions;
    const { writer } = this.#host;
    if (this.#segment.type !== 'replay' || requester === undefined) return undefined;
    const { cursor = NO_CURSOR } = requester;
    if (cursor === NO_CURSOR) return undefined;
    const time = parseTimeCursor(cursor);
    if (time !== undefined) {
      const offset = await this.#hub.options.events.findOffset?.(time);
      writer.sendCursor(requester, cursor);
      return firstReplay(offset ?? 0);
    }
    const resolved = await resolveCursor(this.#hub.options.events, cursor);
    if (resolved === undefined) {
      writer.sendGap(requester);
      return undefined;
    }
    writer.sendCursor(requester, cursor);
    if (resolved.hasGap) this.#gaps.report({ type: 'loss' });
    return { type: 'offset', offset: resolved.offset, skipEvicted: resolved.hasGap };
  }

  /** A first replay passes over whatever is gone, so it has to ask. */
  #findHole(from: ReplayStart): Promise<boolean> | undefined {
    const { events: log } = this.#hub.options;
    if (from.type === 'all') return log.hasHole?.(0);
    return from.type === 'offset' && from.isFirst === true ? log.hasHole?.(from.offset) : undefined;
  }

  #countOffsets(from: ReplayStart): number {
    return from.type === 'offset' ? this.#segment.upTo - from.offset : Infinity;
  }

  #open(from: ReplayStart): ReplaySource {
    const { events: log } = this.#hub.options;
    const { type, upTo } = this.#segment;
    const { principal } = this.#host;
    if (from.type === 'all') return new AllSessionsReplay(log, upTo, principal, this.#allowance);
    if (from.type === 'positions') {
      return new PositionReplay(log, from.positions, upTo, principal);
    }
    // A catch-up's queue reports losses by itself, and a first replay isn't told of earlier ones.
    const reportsLosses = type === 'replay' && from.isFirst !== true;
    return new OffsetReplay(log, { ...from, upTo, reportsLosses });
  }

  async #sendInTurns(from: ReplayStart): Promise<void> {
    const writes = new ReplayWrites(
      this.#hub,
      this.#open(from),
      { ...this.#segment, from },
      this.#host.principal,
    );
    let pace: Pace = this.#countOffsets(from) <= SHORT_REPLAY ? 'short' : 'new';
    const applicant = {
      sender: senderOf(this.#host.principal),
      startedAt: performance.now(),
      onChange: () => this.#changed.wake(),
    };
    for (let isDone = false; !isDone && !this.isStopped();) {
      const turn = this.#hub.replayTurns.take({ ...applicant, pace });
      this.#turn = turn;
      await this.#until(() => turn.hasStarted);
      isDone = await this.#sendTurn(writes, turn, from.type === 'offset');
      turn.end();

      const since = performance.now();
      await this.#draining;
      this.#sendCheckpoint();
      pace = performance.now() - since < SLOW_DRAIN_MS ? 'fast' : 'slow';
    }
  }

  /** Returns whether the replay is over. Once this returns, nothing refers to the page. */
  async #sendTurn(writes: ReplayWrites, turn: Turn, hasCheckpoints: boolean): Promise<boolean> {
    if (this.isStopped()) return true;
    for await (const write of writes.read()) {
      if (!write.batch.isReady) await this.#host.redact(write.batch);
      if (this.isStopped()) return true;
      this.#write(write, hasCheckpoints);
      if (this.#host.writer.isFull && !(await this.#drainsDuring(turn))) {
        return write.ends === 'replay';
      }
      this.#sendCheckpoint();
      if (this.isStopped()) return true;
      if (write.ends === 'page' && turn.isWanted) return false;
    }
    return true;
  }

  #write(write: Write, hasCheckpoints: boolean): void {
    if (hasCheckpoints) {
      this.#checkpoint = write.start;
      this.#sendCheckpoint();
      this.#checkpoint = write.offset;
    }
    if (write.batch.deliveries.length > 0) {
      this.#gaps.reportBefore(write);
      this.#host.writer.write(write);
    }
    if (write.marker !== undefined) this.#gaps.report(write.marker);
  }

  /** Waits for a full sink, but only while no other replay wants the turn. */
  async #drainsDuring(turn: Turn): Promise<boolean> {
    const { writer } = this.#host;
    this.#draining = this.#host.drain().then(() => this.#changed.wake());
    await this.#until(() => !writer.isFull || turn.isWanted);
    // A socket with room only says so in the next round of the event loop.
    if (writer.isFull) await setImmediate();
    return !writer.isFull;
  }

  async #until(condition: () => boolean): Promise<void> {
    while (!condition() && !this.isStopped()) await this.#changed.wait();
  }

  /**
   * Without checkpoints, a long replay or catch-up would start over after every disconnect. A full
   * sink may drop one, so it's sent after the drain.
   */
  #sendCheckpoint(): void {
    const { subscriptions, upTo, cursor } = this.#segment;
    const offset = this.#checkpoint ?? upTo;
    this.#checkpoint = undefined;
    if (cursor === undefined || offset >= upTo) return;
    this.#host.writer.updateCursors(subscriptions, toCheckpoint(cursor, offset));
  }
}
