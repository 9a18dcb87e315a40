import { CodedError, isStatusError, ownString } from '@aepkit/utils';

import type { Refused } from './contracts.js';

/** HTTP status for each code (AEP-0003 §3.2, §3.3). */
const STATUS = {
  'invalid-event': 400,
  unauthorized: 403,
  'command-refused': 403,
  'session-taken': 409,
  'invalid-filter': 400,
  'limit-exceeded': 400,
  unavailable: 503,
  overloaded: 503,
  closing: 503,
} as const;

/**
 * Why the hub rejected a request.
 *
 * - `invalid-event`: a batch entry isn't a `WireEvent`.
 * - `unauthorized`: the principal lacks the scope, or the connection's role forbids the request
 *   (AEP-0003 §8).
 * - `command-refused`: a command was batched with other Events, didn't arrive over a duplex
 *   connection, or couldn't be routed: see `refusal` (AEP-0004 §4.1).
 * - `session-taken`: an Event is for a session that belongs to another sender.
 * - `invalid-filter`: a subscription's `filter`, `from`, `capture` or `id` is invalid (AEP-0003
 *   §6.5).
 * - `limit-exceeded`: a limit was reached, and `detail` says which (AEP-0003 §6.5).
 * - `unavailable`: the log didn't confirm the batch, though a shared log may have stored it. Safe
 *   to retry.
 * - `overloaded`: too much data is waiting to be committed. Retry later.
 * - `closing`: the endpoint is shutting down.
 */
export type HubErrorCode = keyof typeof STATUS;

export interface HubErrorContext {
  /** Zero-based index of the Event in its batch. */
  readonly index?: number;
  /** For `session-taken`: all sessions in the batch that belong to other senders. */
  readonly sessions?: readonly string[];
  /** Why a command wasn't delivered. */
  readonly refusal?: Refused;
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

  constructor(code: HubErrorCode, detail: string, context: HubErrorContext = {}) {
    super(code, `${code}: ${detail}`, context);
    this.status = STATUS[code];
    this.detail = detail;
    this.index = context.index;
    this.sessions = context.sessions ?? [];
    this.refusal = context.refusal;
  }

  static override [Symbol.hasInstance](value: unknown): value is HubError {
    return isStatusError(value, 'HubError');
  }
}

/** A log's message can name files and hosts, so clients get only its advice. */
export function fromLogError(error: unknown): HubError {
  if (error instanceof HubError && error.code === 'session-taken') return error;
  const advice = ownString(error, 'advice');
  const reason = advice === undefined ? '' : `: ${advice}`;
  const detail = `the log could not store the batch${reason}. Send it again`;
  return new HubError('unavailable', detail, { cause: error });
}

/**
 * Why a durable log failed. Only `unavailable` is worth retrying.
 *
 * - `unavailable`: the storage can't be reached, read or written right now.
 * - `replay-evicted`: a replay reached Events that have been deleted.
 * - `corrupt`: the stored data is damaged.
 * - `newer-schema`: the database was created or migrated by a newer version.
 * - `older-schema`: the database has to be migrated first.
 * - `closed`: the log has been closed.
 */
export type LogErrorCode =
  'unavailable' | 'replay-evicted' | 'corrupt' | 'newer-schema' | 'older-schema' | 'closed';

/** Thrown by a durable log. The hub includes its `advice` in the 503. */
export class LogError<Code extends string = LogErrorCode> extends CodedError<Code> {
  override readonly name: string = 'LogError';
  /**
   * The problem and its remedy, if we know one. Unlike `message`, it names no file, host or user,
   * so any client may see it.
   */
  readonly advice: string | undefined;

  constructor(
    code: NoInfer<Code>,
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
