import { CodedError, isStatusError } from '@aepkit/utils';

import type { Refused } from './contracts.js';

/** HTTP status for each code (AEP-0003 §3.2, §3.3). */
const STATUS = {
  /** An entry of the batch is not a `WireEvent`. */
  'invalid-event': 400,
  /**
   * The principal lacks the scope, or the role of the connection does not allow the request
   * (AEP-0003 §8).
   */
  unauthorized: 403,
  /**
   * A command was not alone in its batch, did not come over a duplex connection such as a
   * WebSocket, or was not passed on: see `refusal` (AEP-0004 §4.1).
   */
  'command-refused': 403,
  /** An Event is for a session that belongs to another sender. See `Sender`. */
  'session-taken': 409,
  /** `filter`, `from`, `capture` or `id` of a subscription is invalid (AEP-0003 §6.5). */
  'invalid-filter': 400,
  /** A limit of the endpoint was reached. The detail names it (AEP-0003 §6.5). */
  'limit-exceeded': 400,
  /**
   * The log did not confirm the batch. A shared log may have stored it anyway. Sending it again is
   * harmless.
   */
  unavailable: 503,
  /** Too many bytes wait for their commit. Try again later. */
  overloaded: 503,
  /** The endpoint is shutting down. */
  closing: 503,
} as const;

/**
 * Code of a {@link HubError}. The set is closed, so callers can match on it. A batch is rejected as
 * a whole.
 */
export type HubErrorCode = keyof typeof STATUS;

/** Details of a {@link HubError}. */
export interface HubErrorContext {
  /** Zero-based index of the Event in its batch. */
  readonly index?: number;
  /** For `session-taken`: all sessions in the batch that belong to other senders. */
  readonly sessions?: readonly string[];
  /** Why a command was not passed on to an agent. */
  readonly refusal?: Refused;
  /** The original error. */
  readonly cause?: unknown;
}

/**
 * Thrown when the hub rejects something. `instanceof` also recognises errors from another copy of
 * this package.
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
  /** Why a command was not passed on to an agent. */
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

/** Code of a {@link LogError}. Only `unavailable` is worth a retry. */
export type LogErrorCode =
  'unavailable' | 'replay-evicted' | 'corrupt' | 'newer-schema' | 'older-schema' | 'closed';

/** An error of a durable log. The hub adds its `advice` to a 503. */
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

/**
 * Returns the error for a replay whose Events were deleted. A replay must not skip them silently.
 */
export function evictedError(): LogError {
  return new LogError(
    'replay-evicted',
    'Events of this replay were deleted. Resume from the last position that you received',
  );
}
