// Long delays and heartbeats. These timers do not keep the process alive: the transport decides that.
import type { JsonValue } from '@aepkit/envelope';
import { after, backgroundTimers, MAX_TIMER_MS, own } from '@aepkit/envelope/internal';

import { wireError, type WireError } from './errors.js';

/** Number of consecutive heartbeats that may be missing (C2). */
const MISSED_HEARTBEATS = 3;

/** Calls back after a delay, which may be longer than one timer can count. Returns a function that cancels. */
export function schedule(ms: number, callback: () => void): () => void {
  if (ms <= MAX_TIMER_MS || ms === Infinity) return after(backgroundTimers, ms, callback);
  let cancel = after(backgroundTimers, MAX_TIMER_MS, () => (cancel = schedule(ms - MAX_TIMER_MS, callback)));
  return () => cancel();
}

/** Returns the slower of our heartbeat interval and the one in the payload of a peer, or 0 if one side has none (C2). */
export function agreedHeartbeat(ours: number, payload: JsonValue): number {
  const theirs = own(own(payload, 'capabilities'), 'heartbeat_interval_ms');
  return ours > 0 && typeof theirs === 'number' && Number.isFinite(theirs) && theirs > 0 ? Math.max(ours, theirs) : 0;
}

/** The heartbeats of a session. */
export interface Heartbeat {
  /** Reports a sign of life. */
  heard(): void;
  stop(): void;
}

/** Calls `send` after each interval, and `onSilence` if the peer was silent for three of them (C2). */
export function startHeartbeat(intervalMs: number, send: () => void, onSilence: (error: WireError) => void): Heartbeat {
  const watch = (): (() => void) => schedule(intervalMs * MISSED_HEARTBEATS, () => onSilence(wireError('session_timeout', 'three heartbeats are missing')));
  const beat = (): void => {
    stopBeating = schedule(intervalMs, beat);
    send();
  };
  let stopBeating = schedule(intervalMs, beat);
  let stopWatching = watch();
  return {
    heard() {
      stopWatching();
      stopWatching = watch();
    },
    stop() {
      stopBeating();
      stopWatching();
    },
  };
}
