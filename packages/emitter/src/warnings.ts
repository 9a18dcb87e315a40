// Our libraries never write to the console, except here: without a handler, Events would be lost
// and nobody would know.
import { BoundedMap, ignoreErrors, isInstance } from '@aepkit/utils';

/** A custom transport can make up any number of error codes. */
const MAX_CAUSES = 1000;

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

/** Shared by the whole process, since a server may create an emitter for each request. */
export const warnOnConsole: Warn = oncePerCause(printWarning);

/** Calls a user-supplied handler and returns its result, ignoring any exception or rejection. */
export function notify<Args extends unknown[]>(
  handler: ((...args: Args) => unknown) | undefined,
  ...args: Args
): unknown {
  const result = ignoreErrors(() => handler?.(...args));
  if (isInstance(result, Promise)) result.catch(() => undefined);
  return result;
}

/**
 * Causes that an emitter has recovered from. A later loss with the same cause needs a new warning.
 */
export const recoveredCauses: BoundedMap<true> = new BoundedMap<true>(MAX_CAUSES);

/** Exit callbacks that report each emitter's undelivered Events as lost. */
export const exitReports: Set<() => void> = new Set<() => void>();
