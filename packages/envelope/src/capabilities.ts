// Parses the control capabilities that a command's target declares in its `hello`.
import { MAX_TIMER_MS, own } from '@aepkit/utils';

/**
 * Default ack deadline in milliseconds, if the target's `hello` doesn't state one (AEP-0004 §3).
 */
export const DEFAULT_ACK_WINDOW_MS = 10_000;

/**
 * Returns the command types that a `hello` lists in `capabilities.control.accepts`, or `undefined`
 * if there is no list.
 */
export function parseAccepts(capabilities: unknown): ReadonlySet<string> | undefined {
  const accepts = own(own(capabilities, 'control'), 'accepts');
  if (!Array.isArray(accepts)) return undefined;
  return new Set((accepts as readonly unknown[]).filter((type) => typeof type === 'string'));
}

/**
 * Returns `control.ack_window_ms` from a `hello` or roster entry, rounded up and clamped to the
 * range of a timer. Falls back to {@link DEFAULT_ACK_WINDOW_MS} if it's missing or invalid
 * (AEP-0004 §3).
 *
 * @param control the `control` object as received
 */
export function parseAckWindow(control: unknown): number {
  const window = own(control, 'ack_window_ms');
  const isValid = typeof window === 'number' && Number.isFinite(window) && window > 0;
  return isValid ? Math.min(Math.ceil(window), MAX_TIMER_MS) : DEFAULT_ACK_WINDOW_MS;
}
