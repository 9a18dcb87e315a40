// Moves a turn through its phases:
//
//     working → pausing → paused → working
//     any of these → cancelling → the end of the turn
//
// The next monitor takes a turn over from its stored Events, and held calls reconnect to it.
import { addAbortListener } from 'node:events';

import { type HookAdapter, type PausePoint, STOP_REASON } from '@aepkit/adapters/kit';
import type { PauseResponse } from '@aepkit/agents/hook-client/protocol';
import type { AepEvent } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import { CONFIRM_WITHIN_MS } from '@aepkit/model/activity';
import type { Logger } from '@aepkit/plugin';
import { after, backgroundTimers, delay } from '@aepkit/utils';

import type { CreateEvents } from '../ingest/ingest.js';
import { type LiveSession, RECONNECT_AFTER_START_MS } from '../session/live-session.js';
import type { CloseReason, SessionPart } from '../session/part.js';
import type { PausePointArrival, PausePoints } from '../session/pause-points.js';
import type { Channels } from './channels.js';
import {
  type Cause,
  closeRequest,
  createTurn,
  describeDenial,
  describePause,
  openRequest,
  type PauseRequest,
  type PauseVerdict,
  reportPhase,
  type SteeredTurn,
  type Waiter,
} from './steered-turn.js';
import type { StopChannel } from './stop-channel.js';
import { NO_LISTENER, readStoredTurn } from './stored-turn.js';

/** A turn can have this many held calls. Any more are denied. */
const MAX_WAITERS = 64;
/** A pause expires this long before its hook times out, which leaves time to stop the turn. */
const STOP_MARGIN_MS = 15_000;
/** How long a stopped agent gets to report the end of its turn itself. */
const END_GRACE_MS = 1500;
/** Sending Esc again any sooner would count as a double press. */
const RETRY_STOP_MS = 2000;
/** How long a stop can stay in effect after its turn has ended. */
const MAX_LINGER_MS = 600_000;
const BUSY_POLL_MS = 250;

const TURN_ENDS = new Set(['run.finished', 'run.failed', 'run.cancelled']);

export interface SteererDeps {
  readonly channels: Channels;
  readonly history: Pick<History, 'events'>;
  readonly logger: Logger;
}

/** Stops, pauses and resumes the turns of one session. Only `recover` can fail. */
export class Steerer implements SessionPart, PausePoints {
  readonly channels: Channels;
  readonly #session: LiveSession;
  readonly #deps: SteererDeps;
  #turn: SteeredTurn | undefined;
  /** Whether the stored phase has to stay as it is, for the next monitor. */
  #isHandedOver = false;

  constructor(session: LiveSession, deps: SteererDeps) {
    this.channels = deps.channels;
    this.#session = session;
    this.#deps = deps;
  }

  /** The turn that's being stopped or paused. */
  get turn(): Readonly<SteeredTurn> | undefined {
    return this.#turn;
  }

  get isBusy(): boolean {
    return this.#turn !== undefined;
  }

  /** Whether the open request is from before a restart, so that nobody would hear its answer. */
  get hasOrphanedRequest(): boolean {
    return this.#turn?.request?.onContinue === NO_LISTENER;
  }

  /** Makes the agent wait before its next call. This can't override a stop. */
  pause(run: string, cause?: Cause, request?: PauseRequest): void {
    if (this.#session.isClosed) return;
    const turn = this.#steer(run, request);
    if (turn.phase === 'working') turn.phase = 'pausing';
    if (turn.phase !== 'cancelling') turn.cause = cause;
    void this.channels.armPausePoint();
    void this.#report(turn);
  }

  /** Gives a request from before a restart its callbacks back, if it's the same question. */
  adopt(request: PauseRequest): void {
    if (this.#turn?.request?.prompt === request.prompt) this.#turn.request = request;
  }

  /** Ends a pause. This can't override a stop. */
  resume(run: string, cause: Cause): void {
    const turn = this.#steer(run);
    if (turn.phase === 'cancelling') return;
    turn.cause = cause;
    turn.answer = 'go-on';
    turn.request?.onContinue();
    void this.#finish(turn, 'go');
  }

  /** Ends a pause by denying the held calls. The agent reads the note and continues. */
  deny(run: string, cause?: Cause, note?: string): void {
    const turn = this.#steer(run);
    if (turn.phase === 'cancelling') return;
    turn.cause = cause;
    turn.answer ??= 'deny';
    turn.note = note;
    if (note !== undefined) turn.request?.onNote?.();
    void this.#finish(turn, 'deny');
  }

  /** Ends a turn. Without a channel, it can only deny the held calls. */
  stop(run: string, channel: StopChannel | undefined, cause?: Cause): void {
    if (channel === undefined) {
      this.deny(run, cause);
      return;
    }
    const turn = this.#steer(run);
    turn.cause = cause;
    turn.answer ??= 'stop';
    turn.phase = 'cancelling';
    turn.cancelTimer();
    void this.#report(turn);
    // A repeated stop only starts over once the previous attempts have timed out.
    if (Date.now() - turn.interruptedAt >= CONFIRM_WITHIN_MS) void this.#interrupt(turn, channel);
  }

  onEvent({ type, run, data }: AepEvent): void {
    const turn = this.#turn;
    if (turn === undefined) return;
    if (type === 'run.started' && turn.isOver) this.#followStop(turn, run, data?.trigger);
    if (turn.run !== run || !TURN_ENDS.has(type)) return;
    if (turn.phase === 'cancelling' && this.#isAgentBusy()) {
      void this.#linger(turn);
      return;
    }
    // A subagent can outlive a turn that has finished. After Esc, the call must not start.
    const isStopped = type === 'run.cancelled' || turn.phase === 'cancelling';
    void this.#finish(turn, isStopped ? 'stop' : 'go');
  }

  isArmed(hook: string): boolean {
    const pausePoint = this.#turn && this.channels.findPausePoint(hook);
    if (pausePoint === undefined) return false;
    return this.#turn?.phase === 'cancelling' || pausePoint.pauses === true;
  }

  async arrive(arrival: PausePointArrival): Promise<PauseResponse> {
    const turn = this.#turn;
    const pausePoint = this.channels.findPausePoint(arrival.hook);
    if (turn === undefined || pausePoint === undefined || !this.isArmed(arrival.hook)) {
      return { verdict: 'go' };
    }
    const verdict =
      turn.phase === 'cancelling' ? 'stop' : await this.#hold(turn, pausePoint, arrival);
    return verdict === 'go' ? { verdict } : this.#refuse(turn, pausePoint, verdict);
  }

  #refuse(turn: SteeredTurn, { stop, deny }: PausePoint, verdict: PauseVerdict): PauseResponse {
    const reason = verdict === 'deny' ? describeDenial(turn) : STOP_REASON;
    const endsTurn = stop !== undefined && (verdict === 'stop' || deny === undefined);
    if (endsTurn) this.#assumeEnd(turn);
    return { verdict: 'stop', reason, output: endsTurn ? stop : deny?.(reason) };
  }

  /** A turn that was paused counts as `pausing` until its hook reconnects. */
  async recover(): Promise<void> {
    await this.#session.store(async (adapter) => {
      const stored = await readStoredTurn(this.#deps.history, adapter, this.#session.name);
      if (stored === undefined || this.#turn !== undefined || this.#session.isClosed) return [];
      if (stored.phase === 'working') return reportPhase(adapter, stored);
      const turn = Object.assign(this.#steer(stored.run), stored);
      turn.cancelTimer = after(backgroundTimers, RECONNECT_AFTER_START_MS, () => {
        void this.channels.armPausePoint();
        void this.#report(turn);
      });
      return [];
    });
  }

  /** Ends the held calls' waits. Only a dropped session is stored as working again. */
  async close(reason: CloseReason): Promise<void> {
    if (this.#turn === undefined) return;
    this.#isHandedOver = reason === 'stopping';
    await this.#finish(this.#turn, 'go');
  }

  #steer(run: string, request?: PauseRequest): SteeredTurn {
    if (this.#turn?.run === run) return this.#turn;
    if (this.#turn !== undefined) void this.#finish(this.#turn, 'go');
    this.#turn = createTurn(this.#session.name, run, request);
    this.#session.pausePoints = this;
    return this.#turn;
  }

  async #hold(
    turn: SteeredTurn,
    pausePoint: PausePoint,
    arrival: PausePointArrival,
  ): Promise<PauseVerdict> {
    if (arrival.waitMs <= STOP_MARGIN_MS) {
      // Either a restart has used up the wait, or this isn't the hook of the agent that's paused.
      if (arrival.waitMs > 0 || turn.phase === 'paused') return 'stop';
      this.channels.markAsUnattended();
      void this.#finish(turn, 'go');
      return 'go';
    }
    if (turn.waiters.size >= MAX_WAITERS) return 'stop';

    const { promise, resolve } = Promise.withResolvers<PauseVerdict>();
    const waiter: Waiter = { canEndTurn: pausePoint.stop !== undefined, release: resolve };
    turn.waiters.add(waiter);
    if (turn.phase === 'pausing') this.#startPause(turn, arrival.waitMs - STOP_MARGIN_MS);
    // After Esc or a timeout the agent kills its hook, and nothing is holding it back anymore.
    using _listener = addAbortListener(arrival.signal, () => {
      resolve('go');
      const isLast = turn.waiters.delete(waiter) && turn.waiters.size === 0;
      if (isLast && turn.phase === 'paused') void this.#finish(turn, 'go');
    });
    return await promise;
  }

  #startPause(turn: SteeredTurn, maxMs: number): void {
    const ms = Math.min(maxMs, turn.request?.waitMs ?? Infinity);
    turn.cancelTimer();
    turn.phase = 'paused';
    turn.expiresAt = Date.now() + ms;
    turn.cancelTimer = after(backgroundTimers, ms, () => void this.#expire(turn));
    void this.channels.showNotice(describePause(turn));
    void this.#report(turn);
  }

  /** No one allowed the held call in time, so stop the turn or at least deny the call. */
  async #expire(turn: SteeredTurn): Promise<void> {
    const channel = await this.channels.findStop();
    if (turn.phase !== 'paused') return;
    turn.answer = 'timeout';
    this.stop(turn.run, channel);
  }

  /** Keeps trying until the agent's Events show that the turn has ended. */
  async #interrupt(turn: SteeredTurn, { attempts }: StopChannel): Promise<void> {
    const { channels, logger } = this.#deps;
    const isOpen = (): boolean => turn.phase === 'cancelling';
    const warn = (error: unknown): void =>
      logger.warn({ err: error, agent: turn.name.agent }, 'cannot interrupt an agent');
    const remaining = [...attempts];
    turn.interruptedAt = Date.now();
    // If a hook's output is about to end the turn, a keystroke would arrive too late.
    if (![...turn.waiters].some(({ canEndTurn }) => canEndTurn)) {
      await channels.armPausePoint();
      await remaining.shift()?.(turn.run, isOpen).catch(warn);
    }
    release(turn, 'stop');
    for (const attempt of remaining) {
      await delay(backgroundTimers, RETRY_STOP_MS);
      if (!isOpen()) return;
      turn.interruptedAt = Date.now();
      await attempt(turn.run, isOpen).catch(warn);
    }
  }

  /** Keeps a stop in effect after its turn, while a subagent is still working in the background. */
  async #linger(turn: SteeredTurn): Promise<void> {
    const { run } = turn;
    const deadline = Date.now() + MAX_LINGER_MS;
    turn.isOver = true;
    release(turn, 'stop');
    await this.#report(turn);
    while (turn.phase === 'cancelling' && turn.run === run) {
      if (this.#isAgentBusy() && Date.now() < deadline) await delay(backgroundTimers, BUSY_POLL_MS);
      else await this.#finish(turn, 'stop');
    }
  }

  /** The agent reacts to a stopped subagent by starting a turn. Any other turn lifts the stop. */
  #followStop(turn: SteeredTurn, run: string | undefined, trigger: unknown): void {
    if (run === undefined || trigger !== 'agent') {
      void this.#finish(turn, 'stop');
      return;
    }
    turn.run = run;
    turn.isOver = false;
    void this.#report(turn);
  }

  #isAgentBusy(): boolean {
    const state = this.#session.running?.observe().state;
    return state === 'busy' || state === 'waiting';
  }

  /**
   * No hook fires when a hook's output ends the turn. If the agent has no other signals either,
   * delivering that output is the only confirmation we'll get.
   */
  #assumeEnd({ name, run }: SteeredTurn): void {
    const observation = { state: 'idle', since: Date.now() } as const;
    after(backgroundTimers, END_GRACE_MS, () => {
      const { isClosed, running } = this.#session;
      if (isClosed || running?.observe().state !== 'unknown') return;
      void this.#store((adapter) =>
        adapter.openRun(name.session) === run ? adapter.reconcile(name.session, observation) : [],
      );
    });
  }

  #finish(turn: SteeredTurn, verdict: PauseVerdict): Promise<void> {
    if (this.#turn === turn) {
      this.#turn = undefined;
      this.#session.pausePoints = undefined;
    }
    turn.phase = 'working';
    // At capture level `none`, an end with the pause as its cause would read as that pause.
    if (turn.answer === undefined) turn.cause = undefined;
    turn.cancelTimer();
    release(turn, verdict);
    return this.#report(turn);
  }

  /** Reads the turn's state at commit time, so that the last Event is always current. */
  #report(turn: SteeredTurn): Promise<void> {
    return this.#store(async (adapter: HookAdapter) => {
      if (this.#isHandedOver) return [];
      const asks = turn.phase === 'paused' && turn.request !== undefined;
      const options = asks ? await this.#listOptions() : [];
      return [
        ...closeRequest(adapter, turn),
        ...reportPhase(adapter, turn),
        ...(asks ? openRequest(adapter, turn, options) : []),
      ];
    });
  }

  async #listOptions(): Promise<string[]> {
    const canStop = (await this.channels.findStop()) !== undefined;
    return ['go-on', ...(this.channels.canDeny() ? ['deny'] : []), ...(canStop ? ['stop'] : [])];
  }

  async #store(create: CreateEvents): Promise<void> {
    const { name } = this.#session;
    await this.#session.store(create).catch((error: unknown) => {
      this.#deps.logger.error(
        { err: error, agent: name.agent },
        'cannot store the phase of a turn',
      );
    });
  }
}

function release({ waiters }: SteeredTurn, verdict: PauseVerdict): void {
  for (const waiter of waiters) waiter.release(verdict);
  waiters.clear();
}
