// What happened in a scenario. `World` records it, and the oracle judges it.
import type { GapReason } from '@aepkit/client/resume';
import type { Admission } from '@aepkit/hub';

import type { Scenario } from './scenario.js';

/** A count of the things that have happened so far. It only tells their order. */
export type Moment = number;

export type LogName = 'memory' | 'files' | 'SQLite' | 'PostgreSQL' | 'JetStream';

/** One attempt to store an Event. If it has `failed`, the Event may still be stored. */
export interface Attempt {
  readonly at: Moment;
  readonly admission: Admission | 'failed';
  /** Whether it's a resend of an Event that the log no longer had. */
  readonly wasGone: boolean;
}

/** An Event that was acknowledged, or that an upstream has lost. */
export interface Emitted {
  /** `a0.3` is seq 3 in epoch 0 of session a, `a'0.3` its second source's. `a#3` has no seq. */
  readonly id: string;
  readonly source: string;
  readonly session: string;
  readonly type: string;
  readonly severity: 'info' | 'notice' | 'error';
  readonly position?: { readonly epoch: number; readonly seq: number };
  readonly at: Moment;
  /** Empty if an upstream has lost it. */
  readonly attempts: Attempt[];
  /** When a fault first gave the log a reason to lose it. */
  doomedAt?: Moment;
}

/** The ids of the Events that a cursor could replay at one moment, in log order. */
export interface Snapshot {
  readonly at: Moment;
  readonly ids: readonly string[];
}

/** The log has lost its end. For `restart`, which only undoes a log in memory, that's all of it. */
export interface Undo {
  readonly cause: 'restart' | 'restore' | 'torn tail' | 'clean cut';
  readonly at: Moment;
  /** Whatever was committed or recorded after this may be gone. */
  readonly partedAt: Moment;
  /** The stored Events that it took. */
  readonly events: readonly Emitted[];
}

/** A connection of the consumer. */
export interface Request {
  readonly at: Moment;
  /** Opaque, and empty if it has none. */
  readonly cursor: string;
  readonly origin: CursorOrigin | undefined;
}

/** When the hub first wrote a cursor, and which Events it had written on that connection. */
export interface CursorOrigin {
  readonly at: Moment;
  readonly passed: readonly string[];
}

export interface Receipt {
  readonly at: Moment;
  readonly id: string;
}

export interface Gap {
  readonly at: Moment;
  readonly reason: GapReason;
  /** Absent if it can concern any session. */
  readonly session?: string | undefined;
}

/** What the consumer's application saw. */
export interface Observations {
  /** When it subscribed, and the stored Events that it asked for then. */
  began: Snapshot;
  readonly requests: Request[];
  readonly receipts: Receipt[];
  readonly gaps: Gap[];
  /** Each time that it had read everything, including a fresh cursor. */
  readonly caughtUp: Moment[];
  /** Why the hub ended each connection that it did. */
  readonly closings: string[];
}

export interface History extends Scenario, Readonly<Observations> {
  readonly log: LogName;
  /** Whether the log's own limits may have removed any Event. */
  readonly evicts: boolean;
  /** In the order of their first attempts. */
  readonly events: readonly Emitted[];
  /** One from before and after each fault that removes Events, and `end`. */
  readonly snapshots: readonly Snapshot[];
  readonly undos: readonly Undo[];
  /** When files were checked against a limit of age. */
  readonly ages: readonly Moment[];
  /** Taken once the steps were played, and the consumer had caught up. */
  readonly end: Snapshot;
}

export function isLostUpstream({ attempts }: Emitted): boolean {
  return attempts.length === 0;
}

/** Returns the attempts that the log didn't take for duplicates. */
export function commitsOf({ attempts }: Emitted): Attempt[] {
  return attempts.filter(({ admission }) => admission !== 'duplicate');
}

/** Returns when an Event was last committed before a moment. */
export function committedAt(event: Emitted, before: Moment): Moment {
  return commitsOf(event).findLast(({ at }) => at < before)?.at ?? event.at;
}

/** Whether both have a position, and the first is the lower one. */
export function isBelow({ position: a }: Emitted, { position: b }: Emitted): boolean {
  return a !== undefined && b !== undefined && (a.epoch - b.epoch || a.seq - b.seq) < 0;
}

export function haveSameEmitter(a: Emitted, b: Emitted): boolean {
  return a.session === b.session && a.source === b.source;
}

/** Returns the request of the connection that the consumer had at a moment. */
export function requestAt({ requests }: History, moment: Moment): Request | undefined {
  return requests.findLast(({ at }) => at < moment);
}

/** Returns when the consumer had last read everything before a moment. */
export function caughtUpBefore({ caughtUp }: History, moment: Moment): Moment {
  return caughtUp.findLast((at) => at < moment) ?? 0;
}

/** Returns a moment such that a request's cursor is certainly past everything committed before. */
export function reachOf({ events }: History, request: Request | undefined): Moment {
  const passed = events.filter(({ id }) => request?.origin?.passed.includes(id));
  return Math.max(0, ...passed.map(({ at }) => at));
}

/** Whether the consumer's cursor shows the log that it has lost commits. */
export function isShownByCursor(history: History, undo: Undo): boolean {
  const request = history.requests.find(({ at }) => at > undo.at);
  if (history.consumer.resumesBy !== 'cursor' || request?.cursor === '') return false;
  if (undo.cause === 'restart') return request !== undefined;
  // A restore can bring the commits back before the consumer has read far enough to be told.
  const caughtUpAt = history.caughtUp.find((at) => at > undo.at) ?? Infinity;
  const isReverted = history.undos.some(
    ({ cause, at, partedAt }) =>
      cause === 'restore' &&
      partedAt < undo.at &&
      at > undo.at &&
      at < caughtUpAt &&
      undo.events.every((event) => committedAt(event, undo.at) <= partedAt),
  );
  if (isReverted) return false;
  // A consumer on another replica can stay connected, and get a newer cursor.
  const isOlder = (request?.origin?.at ?? Infinity) < undo.at;
  const reach = Math.max(isOlder ? reachOf(history, request) : 0, caughtUpBefore(history, undo.at));
  return undo.events.some((event) => committedAt(event, undo.at) <= reach);
}
