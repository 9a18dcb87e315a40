import { type EventEmitter, once } from 'node:events';

import { systemTimers, withDeadline } from '@aepkit/utils';

/** Poll interval in case a notification is lost. */
export const POLL_MS = 1000;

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
