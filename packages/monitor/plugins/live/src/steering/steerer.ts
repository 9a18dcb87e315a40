// Moves turns through their phases:
//
//     working → pausing → paused → working
//     any of these → cancelling → the end of the turn
//
// The phases live in memory. So if the collector ends, every agent continues.
import { addAbortListener } from 'node:events';

import { CONFIRM_WITHIN_MS } from '@aepkit/activity';
import type { HookAdapter, PausePoint, PauseVerdict } from '@aepkit/adapter-kit';
import type { AepEvent } from '@aepkit/envelope';
import type { PauseResponse } from '@aepkit/hook-client/protocol';
import type { Log } from '@aepkit/plugin';
import { after, backgroundTimers, BoundedMap } from '@aepkit/utils';

import {
  type HookControl,
  type LiveSessions,
  type PausePointArrival,
  type PausePointId,
  type SessionName,
  toSessionKey,
} from '../hooks/index.js';
import type { Channels, StopChannel } from './channels.js';
import {
  type Cause,
  closeRequest,
  createTurn,
  openRequest,
  type PauseQuestion,
  reportPhase,
  type SteeredTurn,
  type Waiter,
} from './steered-turn.js';

/** Maximum number of turns that are steered at a time. The oldest one continues. */
const MAX_TURNS = 256;
/** Maximum number of calls of one turn that wait. Further ones are denied. */
const MAX_WAITERS = 64;
/** A pause ends this long before its hook would, in milliseconds. That leaves time to stop. */
const STOP_MARGIN_MS = 15_000;
/** Time in which an agent that has taken a stop can report the end itself, in milliseconds. */
const OWN_END_MS = 1500;

/** Dependencies of a {@link Steerer}. */
export interface SteererDeps {
  readonly control: Pick<HookControl, 'addEvents' | 'markArmed'>;
  readonly live: Pick<LiveSessions, 'find'>;
  readonly channels: Channels;
  readonly log: Log;
}

/** Stops, pauses and resumes turns, and controls the pause points. No method throws or rejects. */
export class Steerer {
  readonly #deps: SteererDeps;
  readonly #turns = new BoundedMap<SteeredTurn>(MAX_TURNS, {
    onEvict: (turn) => void this.#finish(turn, 'go'),
  });
  #isArmed = false;

  constructor(deps: SteererDeps) {
    this.#deps = deps;
  }

  /** Returns the turn of a session, if it is steered. */
  find(name: SessionName): Readonly<SteeredTurn> | undefined {
    return this.#turns.get(toSessionKey(name));
  }

  /** Lets the agent wait before its next call. A turn that stops stays so. */
  pause(name: SessionName, run: string, cause?: Cause, question?: PauseQuestion): void {
    if (this.#isArmed) return;
    const turn = this.#findOrAdd(name, run, question);
    if (turn.phase === 'working') turn.phase = 'pausing';
    if (turn.phase !== 'cancelling') turn.cause = cause;
    void this.#deps.channels.armPausePoint(name);
    void this.#report(turn);
  }

  /** Ends a pause. A turn that stops stays so. */
  resume(name: SessionName, run: string, cause: Cause): void {
    const turn = this.#findOrAdd(name, run);
    if (turn.phase === 'cancelling') return;
    turn.cause = cause;
    turn.answer = 'go-on';
    turn.question?.onContinue();
    void this.#finish(turn, 'go');
  }

  /** Ends a turn. Without a channel, it denies the calls that wait, and the agent continues. */
  stop(name: SessionName, run: string, channel: StopChannel | undefined, cause?: Cause): void {
    const turn = this.#findOrAdd(name, run);
    turn.cause = cause;
    turn.answer ??= channel === undefined ? 'deny-call' : 'stop';
    if (channel === undefined) {
      void this.#finish(turn, 'stop');
      return;
    }
    turn.phase = 'cancelling';
    turn.cancelTimer();
    void this.#report(turn);
    // A second key could reach the agent after its turn. So repeat only if the first has failed.
    if (Date.now() - turn.interruptedAt >= CONFIRM_WITHIN_MS) void this.#interrupt(turn, channel);
  }

  /** Call it for each Event that ends a turn. */
  noteEnd({ type, agent, session = '', run }: AepEvent): void {
    const turn = this.#turns.get(toSessionKey({ agent, session }));
    if (turn === undefined || turn.run !== run) return;
    // A subagent can outlive a turn that has finished. After Esc, the call must not start.
    const isStopped = type === 'run.cancelled' || turn.phase === 'cancelling';
    void this.#finish(turn, isStopped ? 'stop' : 'go');
  }

  isArmed(place: PausePointId): boolean {
    const turn = this.#turns.get(toSessionKey(place));
    const pausePoint = turn && this.#deps.channels.findPausePoint(place);
    return pausePoint !== undefined && (turn?.phase === 'cancelling' || pausePoint.pauses === true);
  }

  async arrive(arrival: PausePointArrival): Promise<PauseResponse> {
    const turn = this.#turns.get(toSessionKey(arrival));
    const pausePoint = this.#deps.channels.findPausePoint(arrival);
    if (turn === undefined || pausePoint === undefined || !this.isArmed(arrival)) {
      return { verdict: 'go' };
    }
    const verdict =
      turn.phase === 'cancelling' ? 'stop' : await this.#hold(turn, pausePoint, arrival);
    if (verdict === 'go') return { verdict };
    if (pausePoint.stop !== undefined) this.#assumeEnd(turn);
    return { verdict, output: pausePoint.stop ?? pausePoint.deny };
  }

  /** Lets all agents continue. Resolves when that is stored. */
  async close(): Promise<void> {
    this.#isArmed = true;
    await Promise.all([...this.#turns.values()].map((turn) => this.#finish(turn, 'go')));
  }

  #findOrAdd(name: SessionName, run: string, question?: PauseQuestion): SteeredTurn {
    const known = this.#turns.get(toSessionKey(name));
    if (known?.run === run) return known;
    if (known !== undefined) void this.#finish(known, 'go');
    const turn = createTurn(name, run, question);
    this.#turns.set(toSessionKey(name), turn);
    this.#deps.control.markArmed(true);
    return turn;
  }

  async #hold(
    turn: SteeredTurn,
    pausePoint: PausePoint,
    arrival: PausePointArrival,
  ): Promise<PauseVerdict> {
    if (arrival.waitMs <= STOP_MARGIN_MS) {
      // The agent has just shown that it can wait. So this is not its hook, and the pause stays.
      if (turn.phase === 'paused') return 'stop';
      this.#deps.channels.markAsUnattended(arrival);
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
    const ms = Math.min(maxMs, turn.question?.waitMs ?? Infinity);
    turn.phase = 'paused';
    turn.expiresAt = Date.now() + ms;
    turn.cancelTimer = after(backgroundTimers, ms, () => void this.#expire(turn));
    void this.#report(turn);
  }

  /** Nobody has allowed the call that waits. So stop the turn, or at least deny that call. */
  async #expire(turn: SteeredTurn): Promise<void> {
    const channel = await this.#deps.channels.findStop(turn.name);
    if (turn.phase !== 'paused') return;
    turn.answer = 'timeout';
    this.stop(turn.name, turn.run, channel);
  }

  async #interrupt(turn: SteeredTurn, channel: StopChannel): Promise<void> {
    const { channels, log } = this.#deps;
    turn.interruptedAt = Date.now();
    // If an output ends the turn, a key would come too late.
    if (![...turn.waiters].some(({ canEndTurn }) => canEndTurn)) {
      await channels.armPausePoint(turn.name);
      const isOpen = (): boolean => turn.phase === 'cancelling';
      await channel.interrupt(turn.run, isOpen).catch((error: unknown) => {
        log.warn({ err: error, agent: turn.name.agent }, 'cannot interrupt an agent');
      });
    }
    release(turn, 'stop');
  }

  /**
   * No hook reports a turn that an output has ended. If no other source shows the agent either, the
   * hook that has taken the output is all the confirmation that there is.
   */
  #assumeEnd({ name, run }: SteeredTurn): void {
    const observation = { state: 'idle', since: Date.now() } as const;
    after(backgroundTimers, OWN_END_MS, () => {
      if (this.#isArmed || this.#deps.live.find(name)?.observe().state !== 'unknown') return;
      void this.#store(name, (adapter) =>
        adapter.openRun(name.session) === run ? adapter.reconcile(name.session, observation) : [],
      );
    });
  }

  #finish(turn: SteeredTurn, verdict: PauseVerdict): Promise<void> {
    const key = toSessionKey(turn.name);
    if (this.#turns.get(key) === turn) this.#turns.delete(key);
    if (this.#turns.size === 0) this.#deps.control.markArmed(false);
    turn.phase = 'working';
    turn.cancelTimer();
    release(turn, verdict);
    return this.#report(turn);
  }

  /** Stores the state that a turn has at the time of the commit. So the last Event is right. */
  #report(turn: SteeredTurn): Promise<void> {
    return this.#store(turn.name, async (adapter: HookAdapter) => {
      const asks = turn.phase === 'paused' && turn.question !== undefined;
      const canStop = asks && (await this.#deps.channels.findStop(turn.name)) !== undefined;
      return [
        ...closeRequest(adapter, turn),
        ...reportPhase(adapter, turn),
        ...(asks ? openRequest(adapter, turn, canStop) : []),
      ];
    });
  }

  async #store(name: SessionName, create: Parameters<HookControl['addEvents']>[1]): Promise<void> {
    await this.#deps.control.addEvents(name, create).catch((error: unknown) => {
      this.#deps.log.error({ err: error, agent: name.agent }, 'cannot store the phase of a turn');
    });
  }
}

function release({ waiters }: SteeredTurn, verdict: PauseVerdict): void {
  for (const waiter of waiters) waiter.release(verdict);
  waiters.clear();
}
