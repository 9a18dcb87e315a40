import { type Principal, senderOf } from '@aepkit/access';
import { type Host, type IgnoredInput, RouteError } from '@aepkit/plugin';
import { BoundedMap, delay, systemTimers } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';

import type { TraceSteps } from '../live/index.js';
import {
  type AgentSpan,
  type DueTrace,
  readTrace,
  TraceBuffer,
  type TraceTurn,
} from '../otlp/genai.js';

const POLL_INTERVAL_MS = 250;
/** How long to ask senders to back off after a storage failure. */
const BACKOFF_MS = 5000;
const WARN_EVERY_MS = 60_000;
const MAX_REPORTED_TURNS = 1000;

export type Explanation = Pick<IgnoredInput, 'reason' | 'remedy'>;

const ABANDONED_TURN: Explanation = {
  reason: 'stored unfinished: the buffer was full, or ten idle minutes had passed',
  remedy:
    "The rest may appear as a separate turn. Check that all of the agent's spans are sent, and spread busy agents over more monitors.",
};

/** Buffers spans until their trace is due, then stores its turns. */
export class OpenTraces {
  /** How many steps were accepted but couldn't be stored. */
  lostSteps = 0;
  readonly #buffer = new TraceBuffer<Principal>(senderOf);
  readonly #steps: TraceSteps;
  readonly #host: Pick<Host, 'logger' | 'ignored'>;
  readonly #reportedTurns = new BoundedMap<true>(MAX_REPORTED_TURNS);
  readonly #closing = new AbortController();
  readonly #pollLoop: Promise<void>;
  #failedAt = -Infinity;
  #warnedAt = -Infinity;

  constructor(steps: TraceSteps, host: Pick<Host, 'logger' | 'ignored'>) {
    this.#steps = steps;
    this.#host = host;
    this.#pollLoop = this.#poll();
  }

  /**
   * Buffers spans, and waits for any traces that they evict to be stored.
   *
   * @throws {@link RouteError} 503 if spans can't be stored right now
   */
  async add(spans: readonly AgentSpan[], caller: Principal): Promise<void> {
    if (this.#closing.signal.aborted || performance.now() - this.#failedAt < BACKOFF_MS) {
      const message = 'the monitor cannot store spans now. Send them again later';
      throw new RouteError(503, 'unavailable', message, {
        headers: { 'retry-after': String(BACKOFF_MS / 1000) },
      });
    }
    await this.#storeAll(this.#buffer.add(spans, caller, Date.now()));
  }

  /** Stores every buffered trace, complete or not. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#pollLoop;
    await this.#storeAll(this.#buffer.takeDue(Infinity));
  }

  async #poll(): Promise<void> {
    while (await delay(systemTimers, POLL_INTERVAL_MS, this.#closing.signal)) {
      await this.#storeAll(this.#buffer.takeDue(Date.now()));
    }
  }

  /** Never rejects. */
  async #storeAll(traces: readonly DueTrace<Principal>[]): Promise<void> {
    for (const trace of traces) {
      const turns = readTrace(trace.spans, trace);
      for (const turn of turns) await this.#store(turn, trace);
      // Without their parent, the steps of one turn can each look like a turn, so count only one.
      const last = turns.at(-1);
      if (trace.isAbandoned && last !== undefined) this.#report(last, trace.caller, ABANDONED_TURN);
    }
  }

  /** Every trace is stored again once it's complete, so only a failure then loses data. */
  async #store(turn: TraceTurn, { caller, isComplete }: DueTrace<Principal>): Promise<void> {
    try {
      const steps = await this.#skipCounted(turn, caller);
      if (await this.#isRepeated({ ...turn, steps }, caller)) return;
      const errors = await this.#steps.store({ ...turn, steps }, caller);
      if (errors === 'skipped') {
        this.#report(turn, caller, { reason: 'skipped: hooks or a log report the same session' });
        return;
      }
      if (errors.length === 0) return;
      this.#warn(turn, errors[0]);
      // A rejected step will be rejected again, so report it without waiting for the trace to end.
      this.#report(turn, caller, explainLoss(errors[0]));
      if (isComplete) this.lostSteps += errors.length;
    } catch (error) {
      this.#failedAt = performance.now();
      this.#warn(turn, error);
      if (!isComplete) return;
      this.#report(turn, caller, explainLoss(error));
      this.lostSteps += turn.steps.length;
    }
  }

  /** Filters out the steps whose tokens were already counted through other spans. */
  async #skipCounted({ agent, steps, countedBy }: TraceTurn, caller: Principal) {
    const countedSteps = new Set<string>();
    const isStored = new Map<string, boolean>();
    for (const [step, coveringSteps] of countedBy) {
      for (const id of coveringSteps) {
        isStored.set(id, isStored.get(id) ?? (await this.#steps.has(agent, id, caller)));
        if (isStored.get(id) === true) countedSteps.add(step);
      }
    }
    return steps.filter(({ id }) => !countedSteps.has(id));
  }

  /** Spans that are resent after their trace has left the buffer would look like a new turn. */
  async #isRepeated({ agent, steps, looseSteps }: TraceTurn, caller: Principal): Promise<boolean> {
    if (looseSteps === undefined) return false;
    const looseStepIds = new Set(looseSteps);
    for (const { id } of steps) {
      if (looseStepIds.has(id) && !(await this.#steps.has(agent, id, caller))) return false;
    }
    return true;
  }

  /** A trace is read several times, but each turn is only reported once. */
  #report({ agent, steps }: TraceTurn, caller: Principal, explanation: Explanation): void {
    const key = `${agent} ${steps.at(-1)?.id}`;
    if (this.#reportedTurns.has(key)) return;
    this.#reportedTurns.set(key, true);
    this.#host.ignored.add({
      sender: senderOf(caller),
      origin: agent,
      unit: 'turn',
      ...explanation,
    });
  }

  #warn({ agent }: TraceTurn, error: unknown): void {
    if (performance.now() - this.#warnedAt < WARN_EVERY_MS) return;
    this.#warnedAt = performance.now();
    this.#host.logger.warn({ agent, err: error }, 'failed to store part of a trace');
  }
}

function explainLoss(error: unknown): Explanation {
  return {
    reason: `not stored completely: ${errorCode(error) ?? 'internal-error'}`,
    remedy: "The monitor's log has the details.",
  };
}
