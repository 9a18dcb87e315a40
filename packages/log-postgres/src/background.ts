import { type EventEmitter, once } from 'node:events';

import { delay, ignoreErrors, systemTimers, withDeadline } from '@aepkit/utils';

/** Poll interval in case a notification is lost. Also the retry delay. */
export const POLL_MS = 1000;

/** Runs `step` in a loop until the signal aborts. Consecutive failures are reported only once. */
export async function repeat(
  step: () => Promise<unknown>,
  signal: AbortSignal,
  onError: ((error: unknown) => void) | undefined,
): Promise<void> {
  let hasFailed = false;
  while (!signal.aborted) {
    try {
      await step();
      hasFailed = false;
    } catch (error) {
      if (!hasFailed) ignoreErrors(() => onError?.(error));
      hasFailed = true;
      await delay(systemTimers, POLL_MS, signal);
    }
  }
}

/** Resolves when `name` is emitted, when the signal aborts, or when it's time to poll. */
export async function waitFor(
  emitter: EventEmitter,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  await withDeadline(systemTimers, POLL_MS, signal, (deadline) =>
    once(emitter, name, { signal: deadline }).catch(() => undefined),
  );
}
