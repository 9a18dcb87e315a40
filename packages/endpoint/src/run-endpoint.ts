import { isatty } from 'node:tty';
import { isDeepStrictEqual } from 'node:util';

import {
  describeSettings,
  loadSettings,
  type Resolved,
  type Settings,
  type SettingSources,
  type Values,
} from '@aepkit/config';

import { reason } from './errors.js';
import type { EndpointLog } from './log.js';
import { type Endpoint, RELOADED_KEYS } from './start-endpoint.js';

/** A program that serves until it is stopped. */
export interface EndpointProgram<T extends Settings, E> {
  /** Name for people, such as `collector`. */
  readonly name: string;
  readonly settings: T;
  /** Settings whose changes the program applies without a signal. Default: none. */
  readonly liveKeys?: readonly string[];
  readonly start: (values: Values<T>, log: EndpointLog) => Promise<E>;
  /** Returns what people need to know at the start, in addition to the URL. */
  readonly describe?: (endpoint: E) => string;
  /**
   * Returns a greeting that replaces the start message if standard error is a terminal. It never
   * goes to a log, so it may contain a secret. With a greeting, the default log level is `warn`.
   */
  readonly greet?: (endpoint: E) => string | Promise<string>;
}

/**
 * Runs an endpoint until SIGINT or SIGTERM, and resolves with the exit code. A second signal ends
 * the process immediately. Messages and the log (JSON lines) go to standard error. SIGHUP reloads
 * the settings, and streams stay open.
 *
 * Rejects if the settings are invalid or `start` rejects.
 */
export async function runEndpoint<T extends Settings, E extends Endpoint>(
  { name, settings, liveKeys = [], start, describe, greet }: EndpointProgram<T, E>,
  sources: SettingSources,
): Promise<number> {
  const resolved = loadSettings(settings, sources);
  const isGreeted = process.stderr.isTTY && greet !== undefined;
  const levelOf = ({ values, origins }: Resolved<T>): string => {
    const { 'log-level': level = 'info' } = values as { readonly 'log-level'?: string };
    return isGreeted && origins['log-level'] === 'default' ? 'warn' : level;
  };
  // Loaded late, because programs that only read a history import this package, too.
  const { default: pino } = await import('pino');
  const log = pino(
    { level: levelOf(resolved), base: null },
    pino.destination({ dest: 2, sync: true }),
  );
  const report = (text: string): void => void process.stderr.write(`${name} ${text}\n`);
  for (const warning of resolved.warnings) report(`warning: ${warning}`);
  log.debug({ settings: describeSettings(settings, resolved).split('\n') }, 'settings');
  const starting = start(resolved.values, log);
  // Listen while the endpoint is still starting, because SIGHUP without a listener ends the
  // process.
  onReloadSignal(async () => {
    try {
      const next = loadSettings(settings, sources);
      log.level = levelOf(next);
      await (await starting).reload(next.values);
      const applied = ['log-level', ...RELOADED_KEYS, ...liveKeys];
      const waiting = Object.keys(settings).filter(
        (key) =>
          !applied.includes(key) && !isDeepStrictEqual(next.values[key], resolved.values[key]),
      );
      report(
        `reloaded its settings${waiting.length === 0 ? '' : `. Restart it to apply: ${waiting.join(', ')}`}`,
      );
    } catch (error) {
      report(`keeps its old settings: ${reason(error)}`);
    }
  });
  const endpoint = await starting;
  const upstreams = [...endpoint.upstreams().keys()].join(', ');
  const summary = [
    `ready at ${endpoint.url}`,
    upstreams && `reading from ${upstreams}`,
    describe?.(endpoint),
  ];
  if (isGreeted) process.stderr.write(await greet(endpoint));
  else report(summary.filter(Boolean).join(', '));
  await stopSignal();
  report('stopping');
  // 130 is the usual exit code after Ctrl-C.
  void stopSignal().then(() => process.exit(130));
  try {
    await endpoint.close();
    return 0;
  } catch (error) {
    log.error({ err: error }, `the ${name} did not stop cleanly`);
    return 1;
  }
}

/**
 * Calls `reload` for each SIGHUP. A terminal that closes sends the same signal, and that still ends
 * the program.
 */
function onReloadSignal(reload: () => Promise<void>): void {
  // On Windows, SIGHUP only means that the terminal has closed.
  if (process.platform === 'win32') return;
  // Standard input, output and error.
  const terminals = [0, 1, 2].filter(isatty);
  process.on('SIGHUP', () => {
    // A terminal that has closed is no longer a TTY.
    if (terminals.every(isatty)) void reload();
    else process.removeAllListeners('SIGHUP').kill(process.pid, 'SIGHUP');
  });
}

/** Resolves at the next SIGINT or SIGTERM. */
function stopSignal(): Promise<unknown> {
  return new Promise((resolve) => process.on('SIGINT', resolve).on('SIGTERM', resolve));
}
