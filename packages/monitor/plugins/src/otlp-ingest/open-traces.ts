import { isDeepStrictEqual } from 'node:util';

import { type Principal, senderOf } from '@aepkit/access';
import { type Host, type IgnoredInput, RouteError } from '@aepkit/plugin';
import { BoundedMap, delay, groupAdjacent, groupBy, serial, systemTimers } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';
import { Slices } from '@aepkit/utils/slices';

import type { TraceSteps } from '../live/index.js';
import {
  type AgentSpan,
  type BufferedTrace,
  type DueTrace,
  readTrace,
  TraceBuffer,
  type TraceTurn,
} from '../otlp/genai.js';
import type { SpanJournal } from './span-journal.js';

const POLL_INTERVAL_MS = 250;
/** How long to ask senders to back off after a storage failure. */
const BACKOFF_MS = 5000;
const WARN_EVERY_MS = 60_000;
const MAX_REPORTED_TURNS = 1000;
/**
 * Sessions that are stored at the same time share commits, which cost far more than a turn. They
 * also add up on the event loop, and must all fit in their adapter's memory.
 */
const MAX_ROUND_STEPS = 500;
const MAX_ROUND_SESSIONS = 50;

/** A turn without the steps that would count tokens again, and the trace that it's from. */
type DueTurn = TraceTurn & Pick<DueTrace<Principal>, 'caller' | 'isComplete'>;

type Journal = Pick<SpanJournal, 'recover' | 'add' | 'remove'>;

export type Explanation = Pick<IgnoredInput, 'reason' | 'remedy'>;

const ABANDONED_TURN: Explanation = {
  reason: 'stored unfinished: the buffer was full, or ten idle minutes had passed',
  remedy:
    "The rest may appear as a separate turn. Check that all of the agent's spans are sent, and spread busy agents over more monitors.",
};

const SKIPPED_TURN: Explanation = { reason: 'skipped: hooks or a log report the same session' };

/** Buffers spans until their trace is due, then stores its turns. */
export class OpenTraces {
  /** How many steps were accepted but couldn't be stored. */
  lostSteps = 0;
  readonly #buffer = new TraceBuffer<Principal>(senderOf);
  readonly #steps: TraceSteps;
  readonly #journal: Journal;
  readonly #host: Pick<Host, 'logger' | 'ignored'>;
  readonly #reportedTurns = new BoundedMap<true>(MAX_REPORTED_TURNS);
  readonly #queue = serial();
  readonly #closing = new AbortController();
  readonly #pollLoop: Promise<void>;
  #failedAt = -Infinity;
  #warnedAt = -Infinity;

  constructor(steps: TraceSteps, host: Pick<Host, 'logger' | 'ignored'>, journal: Journal) {
    this.#steps = steps;
    this.#journal = journal;
    this.#host = host;
    this.#pollLoop = this.#poll();
  }

  /**
   * Journals and buffers spans, and waits for any traces that they evict to be stored.
   *
   * @throws {@link RouteError} 503 if spans can't be stored right now
   */
  async add(spans: readonly AgentSpan[], caller: Principal): Promise<void> {
    if (this.#closing.signal.aborted || performance.now() - this.#failedAt < BACKOFF_MS) {
      throw unavailableError();
    }
    await this.#journal.add(spans, caller).catch((error: unknown) => {
      this.#warn({}, error);
      throw unavailableError();
    });
    // If we've closed in the meantime, the journal keeps them for the next start.
    const evicted = this.#buffer.add(spans, caller, Date.now());
    const traces = [...evicted, ...this.#buffer.list(spans)];
    await this.#storeAll(evicted);
    // These spans may be late or resent, or the first to name their trace's session.
    await this.#findDeleted(traces)
      .then((deleted) => this.#journal.remove(deleted, { erase: deleted.length > 0 }))
      .catch((error: unknown) => this.#warn({}, error));
  }

  /** Buffers the spans that were waiting when the previous monitor was killed. */
  async recover(): Promise<void> {
    for (const { span, caller } of await this.#journal.recover()) {
      await this.#storeAll(this.#buffer.add([span], caller, Date.now()));
    }
    // It may have been killed in the middle of a deletion.
    await this.#journal.remove(await this.#findDeleted(this.#buffer.list()), { erase: true });
  }

  /**
   * Erases deleted sessions from the journal, along with any trace that has yet to name its
   * session. They stay buffered, so that their late spans don't look like a new session.
   */
  eraseDeleted(): Promise<void> {
    // Traces that have left the buffer are in the journal until the queue has stored them.
    return this.#queue(async () => {
      const traces = this.#buffer.list();
      const unnamed = traces.filter(({ spans }) =>
        spans.every(({ session, isRoot }) => session === undefined && !isRoot),
      );
      const deleted = await this.#findDeleted(traces);
      await this.#journal.remove([...deleted, ...unnamed], { erase: true });
    });
  }

  /** Stores every buffered trace, complete or not. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#pollLoop;
    // Even with an empty buffer, evicted traces may still be in the queue.
    await this.#queue(() => this.#readAndStore(this.#buffer.takeDue(Infinity)));
  }

  /** Returns the traces that began before one of their sessions was deleted. */
  async #findDeleted(traces: readonly BufferedTrace<Principal>[]) {
    const deletedAt = new Map<string, number>();
    const slices = new Slices();
    const deleted = [];
    for (const trace of traces) {
      await slices.next();
      let cutoff = -Infinity;
      for (const { traceId, session = traceId } of trace.spans) {
        const time = deletedAt.get(session) ?? (await this.#steps.deletedAt(session)) ?? -Infinity;
        deletedAt.set(session, time);
        cutoff = Math.max(cutoff, time);
      }
      if (trace.spans.some(({ startMs }) => startMs <= cutoff)) deleted.push(trace);
    }
    return deleted;
  }

  async #poll(): Promise<void> {
    while (await delay(systemTimers, POLL_INTERVAL_MS, this.#closing.signal)) {
      await this.#storeAll(this.#buffer.takeDue(Date.now()));
    }
  }

  /**
   * Never rejects. Calls take turns, since two reads of one trace would both count its tokens if
   * neither was stored yet.
   */
  async #storeAll(traces: readonly DueTrace<Principal>[]): Promise<void> {
    if (traces.length > 0) await this.#queue(() => this.#readAndStore(traces));
  }

  async #readAndStore(traces: readonly DueTrace<Principal>[]): Promise<void> {
    const turns: DueTurn[] = [];
    const slices = new Slices();
    for (const trace of traces) {
      await slices.next();
      turns.push(...(await this.#readTurns(trace)));
    }

    for (const sessions of splitIntoRounds(turns)) {
      await Promise.all(sessions.map((sessionTurns) => this.#storeSession(sessionTurns)));
    }
    await this.#journal
      .remove(traces.filter(({ isComplete }) => isComplete))
      .catch((error: unknown) => this.#warn({}, error));
  }

  async #storeSession(turns: readonly DueTurn[]): Promise<void> {
    for (const group of groupAdjacent(turns, isSameOrigin)) await this.#store(group);
  }

  async #readTurns(trace: DueTrace<Principal>): Promise<DueTurn[]> {
    const { caller, isComplete } = trace;
    const turns = readTrace(trace.spans, trace);
    const dueTurns: DueTurn[] = [];
    // The trace's earlier turns are about to be stored, so their steps count as stored too.
    const storedSteps = new Map<string, boolean>();
    for (const turn of turns) {
      const isStored = async (id: string): Promise<boolean> => {
        const result = storedSteps.get(id) ?? (await this.#steps.has(turn.agent, id, caller));
        storedSteps.set(id, result);
        return result;
      };
      try {
        const dueTurn = { ...turn, steps: await skipCounted(turn, isStored), caller, isComplete };
        if (await isRepeated(dueTurn, isStored)) continue;
        dueTurns.push(dueTurn);
        for (const { id } of dueTurn.steps) storedSteps.set(id, true);
      } catch (error) {
        this.#fail({ ...turn, caller, isComplete }, error);
      }
    }
    // Without their parent, the steps of one turn can each look like a turn, so count only one.
    const last = turns.at(-1);
    if (trace.isAbandoned && last !== undefined) this.#report(last, caller, ABANDONED_TURN);
    return dueTurns;
  }

  /** Stores turns of one session, agent and caller together, or one by one if that fails. */
  async #store(turns: readonly [DueTurn, ...DueTurn[]]): Promise<void> {
    const [{ agent, session, caller }] = turns;
    try {
      const steps = turns.flatMap((turn) => turn.steps);
      const errors = await this.#steps.store({ agent, session, steps }, caller);
      for (const turn of turns) {
        if (errors === 'skipped') this.#report(turn, caller, SKIPPED_TURN);
        else this.#reportRejected(turn, errors);
      }
    } catch (error) {
      if (turns.length === 1) this.#fail(turns[0], error);
      else for (const turn of turns) await this.#store([turn]);
    }
  }

  /** A rejected step will be rejected again, so report it without waiting for the trace to end. */
  #reportRejected(turn: DueTurn, errorsByStep: ReadonlyMap<string, Error>): void {
    const errors = turn.steps.flatMap(({ id }) => errorsByStep.get(id) ?? []);
    if (errors.length === 0) return;
    this.#warn(turn, errors[0]);
    this.#report(turn, turn.caller, explainLoss(errors[0]));
    if (turn.isComplete) this.lostSteps += errors.length;
  }

  /** Every trace is stored again once it's complete, so only a failure then loses data. */
  #fail(turn: DueTurn, error: unknown): void {
    this.#failedAt = performance.now();
    this.#warn(turn, error);
    if (!turn.isComplete) return;
    this.#report(turn, turn.caller, explainLoss(error));
    this.lostSteps += turn.steps.length;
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

  #warn({ agent }: Partial<TraceTurn>, error: unknown): void {
    if (performance.now() - this.#warnedAt < WARN_EVERY_MS) return;
    this.#warnedAt = performance.now();
    this.#host.logger.warn({ agent, err: error }, 'failed to store part of a trace');
  }
}

function unavailableError(): RouteError {
  const message = 'the monitor cannot store spans now. Send them again later';
  return new RouteError(503, 'unavailable', message, {
    headers: { 'retry-after': String(BACKOFF_MS / 1000) },
  });
}

type IsStored = (step: string) => Promise<boolean>;

/** Filters out the steps whose tokens were already counted through other spans. */
async function skipCounted({ steps, countedBy }: TraceTurn, isStored: IsStored) {
  const countedSteps = new Set<string>();
  for (const [step, coveringSteps] of countedBy) {
    for (const id of coveringSteps) {
      if (await isStored(id)) countedSteps.add(step);
    }
  }
  return steps.filter(({ id }) => !countedSteps.has(id));
}

/** Spans that are resent after their trace has left the buffer would look like a new turn. */
async function isRepeated({ steps, looseSteps }: TraceTurn, isStored: IsStored): Promise<boolean> {
  if (looseSteps === undefined) return false;
  const looseStepIds = new Set(looseSteps);
  for (const { id } of steps) {
    if (looseStepIds.has(id) && !(await isStored(id))) return false;
  }
  return true;
}

/** Yields the turns to store at the same time, by session. A session can span several rounds. */
function* splitIntoRounds(turns: readonly DueTurn[]): Generator<DueTurn[][]> {
  const round: DueTurn[][] = [];
  let steps = 0;
  for (const turn of [...groupBy(turns, ({ session }) => session).values()].flat()) {
    const last = round.at(-1);
    if (last?.[0]?.session === turn.session) last.push(turn);
    else round.push([turn]);
    steps += turn.steps.length;
    if (steps < MAX_ROUND_STEPS && round.length < MAX_ROUND_SESSIONS) continue;
    yield round.splice(0);
    steps = 0;
  }
  yield round;
}

/** Each request has a caller of its own, and one sender's tokens can have different rights. */
function isSameOrigin(a: DueTurn, b: DueTurn): boolean {
  return a.agent === b.agent && isDeepStrictEqual(a.caller, b.caller);
}

function explainLoss(error: unknown): Explanation {
  return {
    reason: `not stored completely: ${errorCode(error) ?? 'internal-error'}`,
    remedy: "The monitor's log has the details.",
  };
}
