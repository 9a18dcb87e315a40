import { createRequire } from 'node:module';
import { relative, resolve } from 'node:path';

import { COLLECTOR } from '@aepkit/collector/internal';
import { type Host, runProgram } from '@aepkit/commands';
import { startInProcess, type TestHostOptions } from '@aepkit/commands/testing';
import { dataFolder, settingsFile } from '@aepkit/config/internal/folders';
import { consoleFolder, renderSessionHtml } from '@aepkit/console';
import {
  defineProgram,
  type MonitorSettings,
  startMonitor as start,
} from '@aepkit/monitor-plugins/monitor';
import { RELAY } from '@aepkit/relay/internal';
import { buildWire, type EventOverrides } from '@aepkit/testkit';
import { borrowEnv, cleanEnv } from '@aepkit/testkit/commands';

import { type App, COMMANDS, findLocalServer, MonitorContext } from '../src/index.js';

const ANY_USER = { platform: process.platform, env: {}, home: resolve('/home') };

/** Places of aepkit on this system, relative to the home folder. */
export const DATA = relative(ANY_USER.home, dataFolder(ANY_USER));
export const SETTINGS = relative(ANY_USER.home, settingsFile(ANY_USER));

const main = resolve('/usr/lib/node_modules/@aepkit/cli/bin/aep.js');
const hookCommand = createRequire(import.meta.url).resolve('@aepkit/agents/hook-client/run-hook');

const refuseToRun = () =>
  Promise.reject(new Error('it takes over the process: test it in apps/cli'));

const APP: App = {
  version: '1.2.3',
  main,
  hookProgram: hookCommand,
  loadServers: ({ sources }) =>
    Promise.resolve({
      collector: { ...COLLECTOR, sources },
      monitor: { ...defineProgram({ sources, hookCommand, main }), sources },
      relay: { ...RELAY, sources },
      runCollector: refuseToRun,
      runMonitor: refuseToRun,
    }),
  renderSessionHtml,
  findPageFolder: () => Promise.resolve(consoleFolder()),
  openBrowser: () => Promise.resolve(),
  errorCodes: () => [],
  isOpenCommand: () => false,
  mayRun: () => true,
};

export const createContext = (host: Host) => new MonitorContext(host, APP, findLocalServer);

const PROGRAM = { commands: COMMANDS };

export type Aep = ReturnType<typeof aepIn>;

/**
 * Returns functions that run commands in this process, with this home folder and these variables.
 */
export function aepIn(home: string, shared: Host['env'] = {}) {
  function start(args: readonly string[], options: TestHostOptions = {}) {
    const borrowed = borrowEnv(cleanEnv(home, { ...shared, ...options.env }));
    const run = (host: Host) =>
      runProgram(createContext(host), PROGRAM, args).finally(() => borrowed[Symbol.dispose]());
    return startInProcess(run, { ...options, env: borrowed.env });
  }
  return {
    home,
    start,
    /** Runs a command to its end. Standard input is empty by default. */
    run: (args: readonly string[], options?: TestHostOptions) =>
      start(args, { input: '', ...options }).exit,
  };
}

export type TestMonitor = Awaited<ReturnType<typeof startMonitor>>;

/**
 * Starts the user's monitor in this process. Don't run commands that stop it: they would signal
 * the test itself.
 */
export async function startMonitor({ home }: Aep, settings: MonitorSettings = {}) {
  const borrowed = borrowEnv(cleanEnv(home));
  const sources = { env: borrowed.env, userConfig: settingsFile() };
  const monitor = await start(
    { port: 0, 'shutdown-ms': 0, 'local-read': 'metadata', ...settings },
    { program: { sources, hookCommand, main } },
  );
  let closed: Promise<void> | undefined;
  const close = () => (closed ??= monitor.close().finally(() => borrowed[Symbol.dispose]()));
  return { url: monitor.url, port: String(monitor.port), close, [Symbol.asyncDispose]: close };
}

/** Stores the Events of one session, each with its text, in this order. */
export async function postEvents(
  { url }: { readonly url: string },
  events: readonly EventOverrides[],
) {
  const common = { capture: 'redacted', run: 'r1', time: new Date().toISOString() };
  const response = await fetch(`${url}/events`, {
    method: 'POST',
    headers: { 'content-type': 'application/x-ndjson', 'aep-version': '0.1' },
    body: events.map((event, seq) => buildWire({ ...common, seq, ...event }).json).join('\n'),
  });
  if (!response.ok) throw new Error(await response.text());
}
