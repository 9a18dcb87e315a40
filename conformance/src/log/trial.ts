import type { Principal } from '@aepkit/access';
import { createId, type WireEvent, wireEvent } from '@aepkit/envelope';
import type { CommittedBatch, EventLog, Hub, LogOffset, ReplayFrom } from '@aepkit/hub';
import { delay, systemTimers } from '@aepkit/utils';

const POLL_INTERVAL_MS = 10;
/** How far the store's clock may be behind ours. */
export const CLOCK_TOLERANCE_MS = 5000;

export type OpenLog = EventLog & { close?(): Promise<void> };

/** The log that {@link checkLog} tests. */
export interface LogTarget {
  /**
   * Opens the log on the same storage each time. The checks write to it, reopen a `durable` log,
   * and open a `shared` one up to three times at once. Nothing else may write to it meanwhile.
   */
  readonly open: () => OpenLog | Promise<OpenLog>;
  /**
   * Timeout per check, in milliseconds.
   *
   * @defaultValue 60_000
   */
  readonly timeoutMs?: number;
}

export interface LogCheck {
  readonly name: string;
  readonly rule: string;
  /** The check is skipped for a log that doesn't promise this. */
  readonly needs?: 'durable' | 'deduplicatesAll' | 'shared' | 'names' | 'findTime' | 'erase';
  readonly run: (log: EventLog, trial: LogTrial) => Promise<void>;
}

export function principalOf(name: string): Principal {
  return { name, scopes: new Set(['emit', 'control'] as const), authenticated: true };
}

/** Posts Events through a hub, as the sender `name`. */
export function sendAs(hub: Hub, name: string, events: readonly WireEvent[]): Promise<unknown> {
  return hub.ingest(events, { principal: principalOf(name), via: 'post' });
}

/** One check's logs and session. */
export class LogTrial {
  readonly session: string = createId();
  readonly #target: LogTarget;
  readonly #logs: OpenLog[] = [];
  #isClosed = false;

  constructor(target: LogTarget) {
    this.#target = target;
  }

  async open(): Promise<OpenLog> {
    const log = await this.#target.open();
    this.#logs.push(log);
    return log;
  }

  /** Closes one of the open logs. */
  async stop(log: OpenLog): Promise<void> {
    this.#logs.splice(this.#logs.indexOf(log), 1);
    await log.close?.();
  }

  async restart(): Promise<OpenLog> {
    await this.#closeLogs();
    return await this.open();
  }

  /**
   * Returns the log as someone else would find it: in another process if it's shared, or else after
   * a restart if it's durable.
   */
  async revisit(log: OpenLog): Promise<OpenLog> {
    if (log.shared !== undefined) return await this.open();
    return log.durable === true ? await this.restart() : log;
  }

  /** The same `seq` always gives the same id. */
  events(...seqs: number[]): WireEvent[] {
    const { session } = this;
    const from = { source: 'aep://localhost/agent/aep-conformance', agent: 'aep-conformance' };
    return seqs.map((seq) =>
      wireEvent({
        aep: '0.1',
        id: `${session}-${seq}`,
        type: 'progress.status',
        time: new Date().toISOString(),
        ...from,
        session,
        seq,
      }),
    );
  }

  /** Returns the replayed Events of this session. */
  async replay(
    log: EventLog,
    from: ReplayFrom,
    upTo: LogOffset = log.offset(),
  ): Promise<WireEvent[]> {
    const events = [];
    for await (const chunk of log.replay(from, upTo, { sessions: new Set([this.session]) })) {
      events.push(...chunk.flatMap((step) => (step.type === 'event' ? step.wire : [])));
    }
    return events.filter(({ event }) => event.session === this.session);
  }

  /** Returns an array that collects the log's commits. */
  watch(log: EventLog): CommittedBatch[] {
    const batches: CommittedBatch[] = [];
    log.onCommit((batch) => batches.push(batch));
    return batches;
  }

  /** Repeats `step` until it returns true. */
  async until(predicate: () => boolean | Promise<boolean>): Promise<void> {
    while (!this.#isClosed && !(await predicate())) await delay(systemTimers, POLL_INTERVAL_MS);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#closeLogs();
  }

  async #closeLogs(): Promise<void> {
    for (const log of this.#logs.splice(0)) await log.close?.();
  }
}
