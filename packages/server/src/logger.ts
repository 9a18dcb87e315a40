import type { BackendOptions, HubOptions } from '@aepkit/hub';
import { BoundedMap, defined } from '@aepkit/utils';

/** A logger, such as `console` or pino. It never gets a token, a query or an Event's content. */
export interface Logger {
  warn(info: object, message: string): void;
  error(info: object, message: string): void;
  debug(info: object, message: string): void;
}

/** Otherwise, a wrong logger would only throw once there's a failure to report. */
export function assertLogger(logger: Partial<Logger> | null): void {
  if (logger?.warn && logger.error && logger.debug) return;
  throw new TypeError('logger must have warn, error and debug, like console or pino');
}

const noop = (): void => undefined;

/** A logger that drops everything. */
export const SILENT_LOGGER: Readonly<Record<keyof Logger | 'info', Logger['warn']>> = {
  info: noop,
  warn: noop,
  error: noop,
  debug: noop,
};

const REJECTED = 'a request was rejected';

/* eslint-disable no-console -- nobody else would ever see these */
/**
 * For a server that was given no logger. It leaves out rejected requests, whose senders are told
 * the reason. Failures, lost Events and faults in the setup would otherwise go unnoticed.
 */
export const DEFAULT_LOGGER: Logger = {
  debug: noop,
  warn(info, message) {
    if (message !== REJECTED) console.warn(info, message);
  },
  error: (info, message) => console.error(info, message),
};
/* eslint-enable no-console */

export const WARN_INTERVAL_MS = 60_000;
/** Several for each of 1,000 tokens, since a kind that's forgotten warns again at once. */
const MAX_KINDS = 10_000;
const MAX_SLOW_WARNINGS = 20;
const SLOW_MESSAGES = {
  behind: 'a consumer has fallen behind, and is catching up from the store',
  dropped: 'a slow consumer has missed Events that the store no longer had. Keep more of them',
  disconnected: 'a consumer was too slow, and has been disconnected',
};

/**
 * Creates a logger for rejected requests. Anyone can trigger those, so it warns at most once a
 * minute per kind and token. Repeats go to `debug`, and are counted in the next warning's
 * `repeats`.
 */
export function rejectionLogger(logger: Logger): NonNullable<BackendOptions['onRejected']> {
  const kinds = new BoundedMap<{ readonly warnedAt: number; repeats: number }>(MAX_KINDS);
  return (binding, { status, error, code, attribute, caller, knownCaller, cause }, principal) => {
    const info = defined({ binding, status, error, code, attribute, caller });
    if (status === 500) {
      logger.error({ ...info, err: cause }, 'a request failed');
      return;
    }
    // A stranger can pick any address or attribute name, so those don't make a new kind.
    const token = principal?.name ?? knownCaller;
    const key = [binding, status, error, code, token].join(' ');
    const now = performance.now();
    const lastWarning = kinds.get(key);
    if (lastWarning !== undefined && now - lastWarning.warnedAt < WARN_INTERVAL_MS) {
      lastWarning.repeats += 1;
      logger.debug(info, REJECTED);
      return;
    }
    kinds.set(key, { warnedAt: now, repeats: 0 });
    logger.warn(defined({ ...info, repeats: lastWarning?.repeats }), REJECTED);
  };
}

/**
 * Creates a logger that names slow consumers. In a minute, it warns once per connection and
 * outcome, and at most 20 times in all. `dropped` is the connection's total so far.
 */
export function slowConsumerLogger(logger: Logger): NonNullable<HubOptions['onSlowConsumer']> {
  const warned = new Set<string>();
  let startedAt = -Infinity;
  return ({ id: connection, principal, origin, dropped, queuedBytes }, outcome) => {
    const now = performance.now();
    if (now - startedAt >= WARN_INTERVAL_MS) {
      startedAt = now;
      warned.clear();
    }
    const key = `${connection} ${outcome}`;
    if (warned.has(key) || warned.size >= MAX_SLOW_WARNINGS) return;
    warned.add(key);
    const info = defined({ caller: principal.name, origin, connection, dropped, queuedBytes });
    logger.warn(info, SLOW_MESSAGES[outcome]);
  };
}
