import { after, systemTimers, Wakeup } from '@aepkit/envelope/internal';

// Closing and opening sockets takes much longer than delivering a message. These functions let that work wait for a better moment.

/** A burst has ended if no message has arrived for this long, in milliseconds. */
const PAUSE_MS = 5;
/** Maximum number of parked connections that all subscriptions together replace in one tick. */
const REPLACEMENTS_PER_TICK = 32;

const pause = new Wakeup();
const replacements: (() => void)[] = [];
let cancelTimer: (() => void) | undefined;

/** Resolves when nobody has called it for 5 ms. Each link has one waiting call at most, which limits the wait. */
export function endOfBurst(): Promise<void> {
  cancelTimer?.();
  cancelTimer = after(systemTimers, PAUSE_MS, () => pause.wake());
  return pause.wait();
}

/** Resolves in a later tick, for a few callers at a time. So messages are read in between, and the server works at the same time. */
export function turnToReplace(): Promise<void> {
  if (replacements.length === 0) setImmediate(startReplacements);
  return new Promise((resolve) => replacements.push(resolve));
}

function startReplacements(): void {
  for (const start of replacements.splice(0, REPLACEMENTS_PER_TICK)) start();
  if (replacements.length > 0) setImmediate(startReplacements);
}
