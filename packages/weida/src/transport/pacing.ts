// Opening and closing sockets costs far more than delivering a message, so these helpers defer it.
import { after, systemTimers, Wakeup } from '@aepkit/utils';

/** A gap this long between messages ends a burst. */
const PAUSE_MS = 5;
/** Without a cap, a steady stream of new peers could keep sockets open forever. */
const MAX_BURST_MS = 100;
/** How many used reverse sockets are replaced per tick, across all subscriptions. */
const REPLACEMENTS_PER_TICK = 32;

const pause = new Wakeup();
const replacements: (() => void)[] = [];
let cancelPause: (() => void) | undefined;
let cancelDeadline: (() => void) | undefined;

/** Call this for each message. Resolves when the current burst ends. */
export function endOfBurst(): Promise<void> {
  cancelPause?.();
  cancelPause = after(systemTimers, PAUSE_MS, endBurst);
  cancelDeadline ??= after(systemTimers, MAX_BURST_MS, endBurst);
  return pause.wait();
}

function endBurst(): void {
  cancelDeadline?.();
  cancelDeadline = undefined;
  pause.wake();
}

/**
 * Resolves when the caller may replace a used socket. Only a few callers continue per tick, so the
 * client reads messages in between.
 */
export function nextReplacementTick(): Promise<void> {
  if (replacements.length === 0) setImmediate(startReplacements);
  return new Promise((resolve) => replacements.push(resolve));
}

function startReplacements(): void {
  for (const start of replacements.splice(0, REPLACEMENTS_PER_TICK)) start();
  if (replacements.length > 0) setImmediate(startReplacements);
}
