// For problems that nobody would hear of, because the program has no callback for them.
import { BoundedMap } from './bounded-map.js';
import { isInstance } from './realms.js';
import { ignoreErrors } from './values.js';

/** A custom transport can make up any number of error codes. */
export const MAX_CAUSES = 1000;

/** Reports a problem, unless it has reported one with the same `cause`. Never throws. */
export type Warn = (cause: string, message: string) => void;

export function oncePerCause(report: (message: string) => unknown): Warn {
  const causes = new BoundedMap<true>(MAX_CAUSES);
  return (cause, message) => {
    if (causes.get(cause) === true) return;
    causes.set(cause, true);
    notify(report, message);
  };
}

export function printWarning(message: string): void {
  // eslint-disable-next-line no-console
  console.warn(`aepkit: ${message}`);
}

/** Calls a user-supplied handler and returns its result, ignoring any exception or rejection. */
export function notify<Args extends unknown[]>(
  handler: ((...args: Args) => unknown) | undefined,
  ...args: Args
): unknown {
  const result = ignoreErrors(() => handler?.(...args));
  if (isInstance(result, Promise)) result.catch(() => undefined);
  return result;
}
