import { isatty } from 'node:tty';

import { loadSettings, type Resolved, type Settings } from '@aepkit/config';
import { describeSettings } from '@aepkit/config/internal';
import { definePlugin, json, type Plugin } from '@aepkit/plugin';
import { errorMessage } from '@aepkit/utils';
import type { DestinationStream, Logger } from 'pino';

import { loadConfiguration } from './configuration.js';
import type { EndpointOptions } from './definition.js';
import { createGcPlugin } from './gc-plugin.js';
import { findRestartKeys } from './reloaded-settings.js';
import { type Endpoint, startConfigured } from './start-endpoint.js';
import { formatForTerminal } from './terminal-log.js';

/** The conventional exit code after Ctrl-C. */
const EXIT_INTERRUPTED = 130;

export interface RunOptions extends Omit<EndpointOptions, 'logger'> {
  /** @internal Extra text for the startup message, after the URL. */
  readonly description?: string;
  /** @internal Returns a line to print below the startup message. */
  readonly hint?: (endpoint: Endpoint) => string;
  /**
   * Returns a greeting to print after the startup message. If stderr is a terminal, it replaces
   * that message, and the log level defaults to `warn`. Only then may it contain a secret, since
   * any other output can end up in a log.
   * @internal
   */
  readonly greet?: (endpoint: Endpoint) => string | Promise<string>;
}

/**
 * Runs an endpoint until SIGINT, SIGTERM or a `POST /stop` from the owner, and resolves with the
 * exit code. A second signal exits immediately, and SIGHUP reloads the settings without closing
 * streams. Logs go to stderr, as plain text on a terminal and as JSON lines elsewhere.
 *
 * Replaces the global `Request` and `Response` with the lighter ones from `@hono/node-server`. With
 * the file log, it also tunes V8's garbage collector.
 *
 * @throws the same errors as `startEndpoint`
 */
export async function runEndpoint(options: RunOptions): Promise<number> {
  const stopRequest = Promise.withResolvers<undefined>();
  const stopPlugin = createStopPlugin(() => stopRequest.resolve(undefined));
  const plugins = [...options.plugins, stopPlugin, createGcPlugin()];
  const configuration = await loadConfiguration({ ...options, plugins });
  const { role, name = role, settings, sources } = configuration;
  const isQuiet = process.stderr.isTTY && options.greet !== undefined;
  const chooseLevel = ({ values, origins }: Resolved<Settings>): string =>
    isQuiet && origins['log-level'] === 'default' ? 'warn' : String(values['log-level']);
  const report = (text: string): void => {
    process.stderr.write(`${name} ${text}\n`);
  };

  const logger = await createLogger(chooseLevel(configuration));
  for (const warning of configuration.warnings) report(`warning: ${warning}`);
  logger.debug({ settings: describeSettings(settings, configuration).split('\n') }, 'settings');

  // Handle signals before starting, so that an early one still cleans up.
  const stop = new AbortController();
  const stopped = Promise.race([stopSignal(), stopRequest.promise]).then(() => {
    report('stopping');
    stop.abort();
    void stopSignal().then(() => process.exit(EXIT_INTERRUPTED));
  });

  const starting = startConfigured(configuration, logger, { signal: stop.signal });
  // Register during startup, because an unhandled SIGHUP kills the process.
  onReloadSignal(async () => {
    try {
      const problems = await (await starting).reload();
      const next = loadSettings(settings, sources);
      logger.level = chooseLevel(next);
      report(formatReloadMessage(problems, findRestartKeys(configuration, next.values)));
    } catch (error) {
      report(`keeps its old settings: ${errorMessage(error)}`);
    }
  });
  const endpoint = await starting.catch((error: unknown) => {
    if (error !== stop.signal.reason) throw error;
  });
  if (endpoint === undefined) return 0;

  const summary = [`ready at ${endpoint.url}`, ...endpoint.describe(), options.description];
  const greeting = await options.greet?.(endpoint);
  if (!isQuiet) report(summary.filter(Boolean).join(', '));
  if (greeting !== undefined) process.stderr.write(greeting);
  if (options.hint !== undefined) process.stderr.write(`${options.hint(endpoint)}\n`);

  await stopped;
  try {
    await endpoint.close();
    return 0;
  } catch (error) {
    logger.error({ err: error }, `the ${name} did not stop cleanly`);
    return 1;
  }
}

async function createLogger(level: string): Promise<Logger> {
  // Loaded lazily, because programs that only read a history also import this package.
  const { default: pino } = await import('pino');
  const writeToTerminal = (line: string): void => {
    process.stderr.write(formatForTerminal(line, { withStack: logger.isLevelEnabled('debug') }));
  };
  // Standard error may go to a full disk. That costs the line, since a destination would otherwise
  // throw, and hold on to all that it couldn't write.
  process.stderr.on('error', () => undefined);
  const openDestination = (): DestinationStream =>
    pino.destination({ dest: 2, sync: true }).once('error', () => {
      destination = openDestination();
    });
  let destination = openDestination();
  const writeJson = (line: string): void => destination.write(line);
  const logger = pino(
    { level, base: null },
    { write: process.stderr.isTTY ? writeToTerminal : writeJson },
  );
  return logger;
}

/** Windows has no signal for gracefully stopping a background process. */
function createStopPlugin(stop: () => void): Plugin {
  return definePlugin({
    name: 'stop-route',
    setup(host) {
      host.route('/stop', ['POST'], 'owner', () => {
        stop();
        return json({}, 202);
      });
    },
  });
}

/** Describes a reload, including any files that failed, and any changes that need a restart. */
function formatReloadMessage(problems: readonly string[], restartKeys: readonly string[]): string {
  const failed = problems.length === 0 ? '' : `, but ${problems.join('; ')}`;
  const restart =
    restartKeys.length === 0 ? '' : `. Restart it to apply: ${restartKeys.join(', ')}`;
  return `reloaded its settings${failed}${restart}`;
}

/** Calls `reload` on SIGHUP, unless the terminal has closed, which should still end the process. */
function onReloadSignal(reload: () => Promise<void>): void {
  // On Windows, SIGHUP only means that the terminal has closed.
  if (process.platform === 'win32') return;
  // stdin, stdout and stderr
  const terminals = [0, 1, 2].filter(isatty);
  process.on('SIGHUP', () => {
    // A terminal that has closed is no longer a TTY.
    if (terminals.every(isatty)) void reload();
    else process.removeAllListeners('SIGHUP').kill(process.pid, 'SIGHUP');
  });
}

function stopSignal(): Promise<unknown> {
  return new Promise((resolve) => process.on('SIGINT', resolve).on('SIGTERM', resolve));
}
