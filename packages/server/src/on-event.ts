import type { AepEvent } from '@aepkit/envelope';
import type { EventLog, Follower } from '@aepkit/hub';
import { followSessions, OnlyInMemoryError } from '@aepkit/hub/internal';
import { checkDuration, ownString } from '@aepkit/utils';

import type { Logger } from './logger.js';

const DEFAULT_TIMEOUT_MS = 30_000;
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
   * A call that fails is retried until it succeeds, with a backoff of up to 30 seconds, and only
   * its own session waits. Failures are reported to `logger`, or else to the console. To skip an
   * Event, catch the error.
   *
   * A crash repeats the latest calls. A repeat can overlap the first call only if that has exceeded
   * `onEventTimeoutMs`, has outlasted `close` by five minutes, or runs on a server that was frozen
   * or cut off from PostgreSQL for about six seconds. `close` waits up to five seconds for the
   * remaining calls, and logs an error if a restart would lose any.
   *
   * Up to 500 calls run at a time, of which 250 can be retries. Beyond 16 MB of waiting Events, or
   * 10,000 sessions that have some, later Events wait in the log. A session that's failing, or is
   * stalled (it handles nothing for a second), then gives up its memory and rereads its Events
   * later. One that's merely slow sets the pace for all. With a log in memory, so does a stalled
   * one, and an Event that the log has no room for can overtake those yet to be reread. If the
   * names of the sessions that are behind exceed 8 KB, a restart repeats calls for others too.
   *
   * Retention doesn't wait: if the log drops an unhandled Event, `logger` gets `replay-evicted`. An
   * Event that's waiting in memory is still handled. Events without a session count as one session,
   * and wait only in memory.
   */
  readonly onEvent?: ((event: AepEvent) => unknown) | undefined;
  /**
   * How long to wait for a call of `onEvent`, in milliseconds. The Event is then retried, even
   * though that call may still be running, until one of its calls succeeds. So a call that has
   * timed out can finish after those for later Events. After `close`, other servers also wait this
   * long for a call in progress, but at most five minutes.
   *
   * Calls that never return pile up without limit, so give your own requests a shorter timeout.
   *
   * @defaultValue 30_000
   */
  readonly onEventTimeoutMs?: number | undefined;
}

/** @throws RangeError if the timeout is invalid */
export function watchEvents(
  events: EventLog,
  options: OnEventOptions & { readonly logger?: Logger | undefined },
): Follower | undefined {
  const { onEvent, onEventTimeoutMs = DEFAULT_TIMEOUT_MS, logger = console } = options;
  const timeoutMs = checkDuration('onEventTimeoutMs', onEventTimeoutMs);
  if (onEvent === undefined) return undefined;

  return followSessions(
    events,
    'onEvent',
    {
      handler: ({ event }) => onEvent(event),
      timeoutMs,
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
      graceMs: timeoutMs,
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
