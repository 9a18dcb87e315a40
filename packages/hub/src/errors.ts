import { CodedError, isStatusError, ownString } from '@aepkit/utils';

import type { Refused } from './contracts.js';

/** HTTP status for each code (AEP-0003 §3.2, §3.3). */
const STATUS = {
  'invalid-event': 400,
  unauthorized: 403,
  'command-refused': 403,
  'session-taken': 409,
  'user-changed': 409,
  'invalid-filter': 400,
  'limit-exceeded': 400,
  unavailable: 503,
  overloaded: 503,
  closing: 503,
} as const;

/**
 * Why the hub rejected a request.
 *
 * - `invalid-event`: a batch entry isn't a `WireEvent`, or has no session although its sender is
 *   restricted to some.
 * - `unauthorized`: the principal lacks the scope `emit` or `observe`, its `ceiling` is unknown, or
 *   an emitter tried to subscribe (AEP-0003 §8).
 * - `command-refused`: a command was batched with other Events, didn't arrive over a duplex
 *   connection, or couldn't be routed: see `refusal` (AEP-0004 §4.1).
 * - `session-taken`: an Event is for a session that belongs to another sender.
 * - `user-changed`: a subscription's cursor was issued to another user of a login.
 * - `invalid-filter`: a subscription's `filter`, `from`, `capture` or `id` is invalid, or the id is
 *   in use (AEP-0003 §6.5).
 * - `limit-exceeded`: a limit was reached, and `detail` says which (AEP-0003 §6.5).
 * - `unavailable`: the log didn't confirm the batch, though a shared log may have stored it, or
 *   the redaction pipeline failed. Safe to retry.
 * - `overloaded`: too much data is waiting to be committed. Retry later.
 * - `closing`: the endpoint or the connection is closing.
 */
export type HubErrorCode = keyof typeof STATUS;

export interface HubErrorContext {
  /** Zero-based index of the Event in its batch. */
  readonly index?: number;
  /** For `session-taken`: all sessions in the batch that belong to other senders. */
  readonly sessions?: readonly string[];
  /** Why a command wasn't delivered. */
  readonly refusal?: Refused;
  readonly isLogFailure?: boolean;
  readonly cause?: unknown;
}

/**
 * Thrown when the hub rejects a request or a whole batch. `instanceof` also recognizes errors from
 * another copy of this package.
 */
export class HubError extends CodedError<HubErrorCode> {
  override readonly name = 'HubError';
  /** HTTP status to respond with. A 503 can be retried. */
  readonly status: 400 | 403 | 409 | 503;
  /**
   * A human-readable explanation. It names the member or limit, and never includes Event content.
   */
  readonly detail: string;
  /** Zero-based index of the invalid Event in its batch. */
  readonly index: number | undefined;
  /** For `session-taken`: all sessions in the batch that belong to other senders. */
  readonly sessions: readonly string[];
  /** Why a command wasn't delivered. */
  readonly refusal: Refused | undefined;
  /** Whether the log itself failed, so that other batches would probably fail too. */
  readonly isLogFailure: boolean;

  constructor(code: HubErrorCode, detail: string, context: HubErrorContext = {}) {
    super(code, `${code}: ${detail}`, context);
    this.status = STATUS[code];
    this.detail = detail;
    this.index = context.index;
    this.sessions = context.sessions ?? [];
    this.refusal = context.refusal;
    this.isLogFailure = context.isLogFailure ?? false;
  }

  static override [Symbol.hasInstance](value: unknown): value is HubError {
    return isStatusError(value, 'HubError');
  }
}

/**
 * Calls the log, and treats whatever that throws as the log's failure. Keep our own code out of
 * `call`, or a message that trips it could take an endpoint out of its load balancer.
 */
export async function callLog<T>(call: () => T | Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (error) {
    if (error instanceof HubError && error.code === 'session-taken') throw error;
    // A log's message can name files and hosts, so clients get only its advice.
    const advice = ownString(error, 'advice');
    const reason = advice === undefined ? '' : `: ${advice}`;
    const detail = `the log could not store the batch${reason}. Send it again`;
    throw new HubError('unavailable', detail, { cause: error, isLogFailure: true });
  }
}

/**
 * Why a log failed. Only `unavailable` is worth retrying.
 *
 * - `unavailable`: the disk, NATS or PostgreSQL has failed, or can't be used safely. Follow the
 *   error's advice, and try again.
 * - `replay-evicted`: a replay or a follower has reached Events that the log has deleted. Resume by
 *   position, or expect a gap.
 * - `corrupt`: the stored data is damaged. Files and JetStream skip it and tell `onError`. For
 *   PostgreSQL, restore a backup.
 * - `locked`: the log can't be shared, and another process has it open.
 * - `newer-schema`: the storage was written by a newer version, or by another program. Update the
 *   package.
 * - `older-schema`: the files or tables are from before the first release, and were left untouched.
 *   Use a new folder or database, or delete PostgreSQL's old log and its Events with `DROP SCHEMA
 *   aepkit CASCADE`.
 * - `oversize`: a file exceeds the limits and couldn't be split, so it's kept for longer, and the
 *   next start tries again. Only `onError` gets this.
 * - `closed`: the log was closed, or a follower of a log in memory was closed before it had caught
 *   up.
 */
export type LogErrorCode =
  | 'unavailable'
  | 'replay-evicted'
  | 'corrupt'
  | 'locked'
  | 'newer-schema'
  | 'older-schema'
  | 'oversize'
  | 'closed';

/** Thrown by every log. The hub includes its `advice` in the 503. */
export class LogError extends CodedError<LogErrorCode> {
  override readonly name: string = 'LogError';
  /**
   * The problem and its remedy, if we know one. Unlike `message`, it names no file, host or user,
   * so any client may see it.
   */
  readonly advice: string | undefined;

  constructor(
    code: LogErrorCode,
    message: string,
    options?: ErrorOptions & { readonly advice?: string | undefined },
  ) {
    super(code, message, options);
    this.advice = options?.advice;
  }
}

/** The error to throw when a replay reaches deleted Events, which it must never skip silently. */
export function evictedError(): LogError {
  return new LogError(
    'replay-evicted',
    'Events in this replay were deleted. Resume from the last position that you received',
  );
}

/** Passes on a buffer's replay, and reports an eviction with a `LogError`, as every log does. */
export function* withLogErrors<T>(chunks: Iterable<T>): Generator<T> {
  try {
    yield* chunks;
  } catch (error) {
    throw ownString(error, 'code') === 'replay-evicted' ? evictedError() : error;
  }
}
