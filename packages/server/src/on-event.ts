import type { AepEvent } from '@aepkit/envelope';
import type { EventLog, Follower } from '@aepkit/hub';
import { followSessions, OnlyInMemoryError } from '@aepkit/hub/internal';
import { checkDuration, ownString } from '@aepkit/utils';

import type { Logger } from './logger.js';

/** An Event that has failed this often, in about four seconds, is logged as an error. */
const ERROR_ATTEMPTS = 5;
/** The error is repeated after this many more attempts, which take about four minutes. */
const REMINDER_ATTEMPTS = 10;

export interface OnEventOptions {
  /**
   * Called at least once for each new Event, after it's stored. A session's Events come one at a
   * time and in order, while different sessions run concurrently. With a durable log, calls
   * continue after a restart, and if servers share the log, only one makes them.
   *
   * A call that fails is retried until it succeeds, and only its own session waits. To skip an
   * Event, catch the error. Failures, slow calls and Events that the log has dropped unhandled are
   * reported to `logger`, or else on the console.
   *
   * `close` waits up to 30 seconds for calls in progress. After that, a crash or a freeze, a call
   * may be repeated, and the two can overlap. Events without a session count as one session, and
   * wait only in memory.
   */
  readonly onEvent?: ((event: AepEvent) => unknown) | undefined;
  /**
   * Treats a call of `onEvent` as failed after this many milliseconds. The Event is then retried,
   * even though that call may still be running, and may finish after those for later Events. After
   * `close`, other servers also wait this long for a call in progress, but at most five minutes.
   *
   * Calls that never return pile up without limit, so give your own requests a shorter timeout.
   *
   * @defaultValue Infinity
   */
  readonly onEventTimeoutMs?: number | undefined;
}

/**
 * Retries back off up to 30 seconds. While it closes, it goes on making calls for five seconds, and
 * logs an error if a restart would lose any. Retention doesn't wait for it, and an Event for
 * which a log in memory has no room can overtake earlier ones.
 *
 * @throws RangeError if the timeout is invalid
 */
export function watchEvents(
  events: EventLog,
  options: OnEventOptions & { readonly logger?: Logger | undefined },
): Follower | undefined {
  const { onEvent, onEventTimeoutMs = Infinity, logger = console } = options;
  const timeoutMs = checkDuration('onEventTimeoutMs', onEventTimeoutMs);
  if (onEvent === undefined) return undefined;

  return followSessions(
    events,
    'onEvent',
    {
      handler: ({ event }) => onEvent(event),
      timeoutMs,
      onSlow({ event: { source, id, session } }, ms) {
        const message = `onEvent has been running for ${ms} ms, and its session waits for it`;
        logger.warn({ source, id, session }, message);
      },
      onFailure(failure) {
        const { source, id, session } = failure.wire.event;
        const { attempts, error: err } = failure;
        const info = { source, id, session, attempts };
        if (!('error' in failure)) {
          logger.error(info, `onEvent took longer than ${timeoutMs} ms, and will be retried`);
        } else if (attempts === 1) {
          logger.warn({ ...info, err }, 'onEvent failed, and will be retried');
        } else if (attempts % REMINDER_ATTEMPTS === ERROR_ATTEMPTS) {
          const message = 'onEvent keeps failing, and its session waits until a retry succeeds';
          logger.error({ ...info, err }, message);
        }
      },
    },
    {
      // Without a timeout, `close` itself has done all the waiting.
      graceMs: timeoutMs === Infinity ? 1 : timeoutMs,
      onError: (err) => logger.error({ err }, describeError(err)),
    },
  );
}

function describeError(error: unknown): string {
  if (error instanceof OnlyInMemoryError) {
    return 'onEvent is retrying Events that the log has dropped';
  }
  return ownString(error, 'code') === 'replay-evicted'
    ? 'Events were dropped before onEvent had handled them'
    : 'onEvent cannot follow the log';
}
