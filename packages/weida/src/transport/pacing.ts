// Closing and opening sockets takes much longer than delivering a message. These functions let that
// work wait for a better moment.
import { after, systemTimers, Wakeup } from '@aepkit/utils';

/** A burst has ended if no message has arrived for this long, in milliseconds. */
const PAUSE_MS = 5;
/**
 * A burst also ends after this time, in milliseconds. Otherwise a series of new peers could keep
 * sockets open for ever.
 */
const MAX_BURST_MS = 100;
/**
 * A parked socket carries one stream, and the client then opens a new one. All subscriptions
 * together replace at most this many in one tick.
 */
const REPLACEMENTS_PER_TICK = 32;

const pause = new Wakeup();
const replacements: (() => void)[] = [];
let cancelPause: (() => void) | undefined;
let cancelLimit: (() => void) | undefined;

/**
 * Call this for each message. Resolves when there was no further call for 5 ms, and after 100 ms at
 * the latest.
 */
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
