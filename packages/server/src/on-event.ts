import { setMaxListeners } from 'node:events';

import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { type EventLog, type Follower, followLog } from '@aepkit/hub';
import { backgroundTimers, checkDuration, delay, groupBy, within } from '@aepkit/utils';
import { backoffMs } from '@aepkit/utils/http';

import type { Logger } from './logger.js';

const MAX_ATTEMPTS = 5;
const BACKOFF = { minMs: 250, maxMs: 2000 };
const DEFAULT_TIMEOUT_MS = 30_000;

export interface OnEventOptions {
  /**
   * Called at least once for each new Event, after it's stored. A session's Events come one at a
   * time and in order, while different sessions run concurrently. With a durable log, calls
   * continue after a restart, and if servers share the log, only one makes them.
   *
   * A call that fails is retried, and after five attempts the Event is skipped. Both are reported
   * to `logger`, or else to the console. To never skip an Event, use `followLog` in `@aepkit/hub`.
   */
  readonly onEvent?: ((event: AepEvent) => unknown) | undefined;
  /**
   * How long to wait for a call of `onEvent`, in milliseconds. The Event is then skipped rather
   * than retried, since that call may still be running. After `close`, other servers also wait this
   * long for a call in progress, but at most five minutes.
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

  async function call(event: AepEvent): Promise<'done' | { err: unknown }> {
    try {
      await onEvent?.(event);
      return 'done';
    } catch (err) {
      return { err };
    }
  }

  async function handle({ event }: WireEvent, signal: AbortSignal): Promise<void> {
    const info = { source: event.source, id: event.id };
    for (let attempt = 1; !signal.aborted; attempt += 1) {
      const result = await within(backgroundTimers, timeoutMs, call(event));
      if (result === 'done') return;
      if (result === undefined || attempt === MAX_ATTEMPTS) {
        const problem = result ? `failed ${attempt} times` : `took longer than ${timeoutMs} ms`;
        logger.error({ ...info, ...result }, `onEvent ${problem}, so the Event is skipped`);
        return;
      }
      if (attempt === 1) logger.warn({ ...info, ...result }, 'onEvent failed, and will be retried');
      await delay(backgroundTimers, backoffMs(attempt - 1, BACKOFF), signal);
    }
  }

  return followLog(
    events,
    'onEvent',
    ({ events: batch, signal }) => {
      const sessions = [...groupBy(batch, ({ event }) => event.session).values()];
      setMaxListeners(0, signal);
      return Promise.all(
        sessions.map(async (session) => {
          for (const wire of session) await handle(wire, signal);
        }),
      );
    },
    {
      graceMs: timeoutMs,
      onError: (err) => logger.error({ err }, 'onEvent cannot follow the log'),
    },
  );
}
