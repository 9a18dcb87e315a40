// Moves a turn through its phases:
//
//     working → pausing → paused → working
//     any of these → cancelling → the end of the turn
//
// The phases live in memory. So if the collector ends, every agent continues.
import { addAbortListener } from 'node:events';

import { OWNER } from '@aepkit/access';
import { CONFIRM_WITHIN_MS, GUARDRAIL_SUBJECT, toOverview } from '@aepkit/activity';
import { type HookAdapter, type PausePoint, STOP_REASON } from '@aepkit/adapter-kit';
import type { AepEvent } from '@aepkit/envelope';
import type { HistoryReader } from '@aepkit/history';
import type { PauseResponse } from '@aepkit/hook-client/protocol';
import type { Log } from '@aepkit/plugin';
import type { Preview } from '@aepkit/preview';
import { after, backgroundTimers, delay } from '@aepkit/utils';

import type { CreateEvents } from '../ingest/ingest.js';
import type { LiveSession } from '../session/live-session.js';
import type { SessionPart } from '../session/part.js';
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

/** Maximum number of calls of one turn that wait. Further ones are denied. */
const MAX_WAITERS = 64;
/** A pause ends this long before its hook would, in milliseconds. That leaves time to stop. */
const STOP_MARGIN_MS = 15_000;
/** Time in which an agent that has taken a stop can report the end itself, in milliseconds. */
const OWN_END_MS = 1500;
/** Wait before the next attempt to stop, in milliseconds. A quicker Esc would be a double press. */
const RETRY_STOP_MS = 2000;
/** How long a stop outlasts its turn at most, and how often it checks the agent meanwhile. */
const MAX_OUTLAST_MS = 600_000;
const BUSY_POLL_MS = 250;

const TURN_ENDS = new Set(['run.finished', 'run.failed', 'run.cancelled']);

export interface SteererDeps {
  readonly channels: Channels;
  readonly history: Pick<HistoryReader, 'sessions'>;
  readonly log: Log;
}

/** Stops, pauses and resumes the turns of one session. Only `recover` can fail. */
export class Steerer implements SessionPart, PausePoints {
  readonly channels: Channels;
  readonly #session: LiveSession;
  readonly #deps: SteererDeps;
  #turn: SteeredTurn | undefined;

  constructor(session: LiveSession, deps: SteererDeps) {
    this.channels = deps.channels;
    this.#session = session;
    this.#deps = deps;
  }

  /** The turn that is asked to stop or pause. */
  get turn(): Readonly<SteeredTurn> | undefined {
    return this.#turn;
  }

  get isBusy(): boolean {
    return this.#turn !== undefined;
  }

  /** Lets the agent wait before its next call. A turn that stops stays so. */
  pause(run: string, cause?: Cause, request?: PauseRequest): void {
    if (this.#session.isClosed) return;
    const turn = this.#steer(run, request);
    if (turn.phase === 'working') turn.phase = 'pausing';
    if (turn.phase !== 'cancelling') turn.cause = cause;
    void this.channels.armPausePoint();
    void this.#report(turn);
  }

  /** Pauses with a request. During another pause, it's asked once that has ended. */
  ask(run: string, request: PauseRequest): void {
    if (this.#turn?.run !== run) this.pause(run, undefined, request);
    else if (this.#turn.later.length < MAX_WAITERS) this.#turn.later.push(request);
  }

  /** Ends a pause. A turn that stops stays so. */
  resume(run: string, cause: Cause): void {
    const turn = this.#steer(run);
    if (turn.phase === 'cancelling') return;
    turn.cause = cause;
    turn.answer = 'go-on';
    turn.request?.onContinue();
    void this.#finish(turn, 'go');
    for (const request of turn.later) this.ask(run, request);
  }

  /** Ends a pause by denying the calls that wait. The agent reads the note, and continues. */
  deny(run: string, cause?: Cause, note?: string): void {
    const turn = this.#steer(run);
    if (turn.phase === 'cancelling') return;
    turn.cause = cause;
    turn.answer ??= 'deny';
    turn.note = note;
    if (note !== undefined) turn.request?.onNote?.();
    void this.#finish(turn, 'deny');
  }

  /** Ends a turn. Without a channel, it can only deny the calls that wait. */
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
    // A second stop starts over only once all attempts of the first have failed.
    if (Date.now() - turn.interruptedAt >= CONFIRM_WITHIN_MS) void this.#interrupt(turn, channel);
  }

  onEvent({ type, run, data }: AepEvent): void {
    const turn = this.#turn;
    if (turn === undefined) return;
    if (type === 'run.started' && turn.isOver) this.#followStop(turn, run, data?.trigger);
    if (turn.run !== run || !TURN_ENDS.has(type)) return;
    if (turn.phase === 'cancelling' && this.#isAgentBusy()) {
      void this.#outlast(turn);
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

  findPreview(requestId: string): Preview | undefined {
    return this.#turn?.requestId === requestId ? this.#turn.request?.preview : undefined;
  }

  async arrive(arrival: PausePointArrival): Promise<PauseResponse> {
    const turn = this.#turn;
    const pausePoint = this.channels.findPausePoint(arrival.hook);
    if (turn === undefined || pausePoint === undefined || !this.isArmed(arrival.hook)) {
      return { verdict: 'go' };
    }
    const endsAt = Date.now() + arrival.waitMs;
    const verdict =
      turn.phase === 'cancelling' ? 'stop' : await this.#hold(turn, pausePoint, arrival);
    if (verdict === 'go' && turn.later.length > 0 && !arrival.signal.aborted) {
      return this.arrive({ ...arrival, waitMs: endsAt - Date.now() });
    }
    return verdict === 'go' ? { verdict } : this.#refuse(turn, pausePoint, verdict);
  }

  #refuse(turn: SteeredTurn, { stop, deny }: PausePoint, verdict: PauseVerdict): PauseResponse {
    const reason = verdict === 'deny' ? describeDenial(turn) : STOP_REASON;
    const endsTurn = stop !== undefined && (verdict === 'stop' || deny === undefined);
    if (endsTurn) this.#assumeEnd(turn);
    return { verdict: 'stop', reason, output: endsTurn ? stop : deny?.(reason) };
  }

  /**
   * Reports that the agent continues, if a collector crashed while steering it. The hook that was
   * waiting has ended with its connection.
   */
  async recover(): Promise<void> {
    const { name } = this.#session;
    const query = { session: name.session, senders: [OWNER] };
    const summaries = await this.#deps.history.sessions(query);
    const activity = summaries.find(({ agent }) => agent === name.agent)?.activity;
    if (activity === undefined || toOverview(activity, Date.now()).phase === undefined) return;

    await this.#session.store((adapter) => {
      if (this.#turn !== undefined) return [];
      const turn = createTurn(name, adapter.openRun(name.session) ?? '');
      const requests = adapter.requests(name.session);
      turn.requestId = requests.find(({ subject }) => subject === GUARDRAIL_SUBJECT)?.id;
      return [...closeRequest(adapter, turn), ...reportPhase(adapter, turn)];
    });
  }

  /** Lets the agent continue. Resolves when that is stored. */
  async close(): Promise<void> {
    if (this.#turn !== undefined) await this.#finish(this.#turn, 'go');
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
      // The agent has just shown that it can wait. So this is not its hook, and the pause stays.
      if (turn.phase === 'paused') return 'stop';
      this.channels.markAsUnattended();
      void this.#finish(turn, 'go');
      return 'go';
    }
    if (turn.waiters.size >= MAX_WAITERS) return 'stop';

    const { promise, resolve } = Promise.withResolvers<PauseVerdict>();
    const waiter: Waiter = { canEndTurn: pausePoint.stop !== undefined, release: resolve };
    turn.waiters.add(waiter);
    if (turn.phase === 'pausing') this.#startPause(turn, arrival.waitMs - STOP_MARGIN_MS);
    // The agent has ended its hook, after Esc or a timeout. So nothing holds it back any more.
    using _listener = addAbortListener(arrival.signal, () => {
      resolve('go');
      const isLast = turn.waiters.delete(waiter) && turn.waiters.size === 0;
      if (isLast && turn.phase === 'paused') void this.#finish(turn, 'go');
    });
    return await promise;
  }

  #startPause(turn: SteeredTurn, maxMs: number): void {
    const ms = Math.min(maxMs, turn.request?.waitMs ?? Infinity);
    turn.phase = 'paused';
    turn.expiresAt = Date.now() + ms;
    turn.cancelTimer = after(backgroundTimers, ms, () => void this.#expire(turn));
    void this.channels.showNotice(describePause(turn));
    void this.#report(turn);
  }

  /** Nobody has allowed the call that waits. So stop the turn, or at least deny that call. */
  async #expire(turn: SteeredTurn): Promise<void> {
    const channel = await this.channels.findStop();
    if (turn.phase !== 'paused') return;
    turn.answer = 'timeout';
    this.stop(turn.run, channel);
  }

  /** Makes one attempt after another, until the agent's Events show that the turn has ended. */
  async #interrupt(turn: SteeredTurn, { attempts }: StopChannel): Promise<void> {
    const { channels, log } = this.#deps;
    const isOpen = (): boolean => turn.phase === 'cancelling';
    const warn = (error: unknown): void =>
      log.warn({ err: error, agent: turn.name.agent }, 'cannot interrupt an agent');
    const left = [...attempts];
    turn.interruptedAt = Date.now();
    // If an output ends the turn, a key would come too late.
    if (![...turn.waiters].some(({ canEndTurn }) => canEndTurn)) {
      await channels.armPausePoint();
      await left.shift()?.(turn.run, isOpen).catch(warn);
    }
    release(turn, 'stop');
    for (const attempt of left) {
      await delay(backgroundTimers, RETRY_STOP_MS);
      if (!isOpen()) return;
      turn.interruptedAt = Date.now();
      await attempt(turn.run, isOpen).catch(warn);
    }
  }

  /** Keeps a stop in force after its turn, while a subagent works on in the background. */
  async #outlast(turn: SteeredTurn): Promise<void> {
    const { run } = turn;
    const deadline = Date.now() + MAX_OUTLAST_MS;
    turn.isOver = true;
    release(turn, 'stop');
    await this.#report(turn);
    while (turn.phase === 'cancelling' && turn.run === run) {
      if (this.#isAgentBusy() && Date.now() < deadline) await delay(backgroundTimers, BUSY_POLL_MS);
      else await this.#finish(turn, 'stop');
    }
  }

  /** The agent answers a stopped subagent with a turn of its own. Any other turn lifts the stop. */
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
   * No hook reports a turn that an output has ended. If no other source shows the agent either, the
   * hook that has taken the output is all the confirmation that there is.
   */
  #assumeEnd({ name, run }: SteeredTurn): void {
    const observation = { state: 'idle', since: Date.now() } as const;
    after(backgroundTimers, OWN_END_MS, () => {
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
    turn.cancelTimer();
    release(turn, verdict);
    return this.#report(turn);
  }

  /** Stores the state that a turn has at the time of the commit. So the last Event is right. */
  #report(turn: SteeredTurn): Promise<void> {
    return this.#store(async (adapter: HookAdapter) => {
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
      this.#deps.log.error({ err: error, agent: name.agent }, 'cannot store the phase of a turn');
    });
  }
}

function release({ waiters }: SteeredTurn, verdict: PauseVerdict): void {
  for (const waiter of waiters) waiter.release(verdict);
  waiters.clear();
}
