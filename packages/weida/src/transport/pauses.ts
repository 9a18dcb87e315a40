import { after, systemTimers, Wakeup } from '@aepkit/envelope/internal';

// Closing and opening sockets takes much longer than delivering a message. These functions let that work wait for a better moment.

/** A burst has ended if no message has arrived for this long, in milliseconds. */
const PAUSE_MS = 5;
/** A burst also ends after this time, in milliseconds. Otherwise a series of new peers could keep sockets open for ever. */
const MAX_BURST_MS = 100;
/** Maximum number of parked connections that all subscriptions together replace in one tick. */
const REPLACEMENTS_PER_TICK = 32;

const pause = new Wakeup();
const replacements: (() => void)[] = [];
let cancelPause: (() => void) | undefined;
let cancelLimit: (() => void) | undefined;

/** Resolves when nobody has called it for 5 ms, and after 100 ms at the latest. */
export function endOfBurst(): Promise<void> {
  cancelPause?.();
  cancelPause = after(systemTimers, PAUSE_MS, endBurst);
  cancelLimit ??= after(systemTimers, MAX_BURST_MS, endBurst);
  return pause.wait();
}

function endBurst(): void {
  cancelLimit?.();
  cancelLimit = undefined;
  pause.wake();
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
