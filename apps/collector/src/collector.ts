import { readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';

import { HookError, nodePath, writeHookFolder } from '@aepkit/agents/hooks';
import { collectorSettings, type CollectorValues, ConfigError, configPath, loadSettings, resolveSettings, type SettingSources } from '@aepkit/config';
import { type Endpoint, EndpointError, type EndpointLog, RouteError, runEndpoint, SILENT_LOG, startEndpoint } from '@aepkit/endpoint';
import { readOwnerToken } from '@aepkit/endpoint/owner-token';
import { createId } from '@aepkit/envelope';
import { type History, HistoryError, openHistory } from '@aepkit/history';
import { makeFolder, readPrivateFile } from '@aepkit/spool/files';

import { agentsRoute } from './api/agents-route.js';
import { createApi } from './api/api.js';
import { retention } from './api/deletion-routes.js';
import { keyRoutes } from './api/key-routes.js';
import { historyRoutes } from './api/routes.js';
import { setupRoutes } from './api/setup-routes.js';
import { BrowserKeys } from './browser-keys.js';
import { consolePage, pageAddress } from './console.js';
import { browserKeyFile, historyFile, ownerTokenFile, tokenFile } from './data-folder.js';
import { loadHooks } from './hooks.js';
import { hookFolders } from './hooks/socket.js';
import { importRoutes } from './import-routes.js';
import { createLiveSettings, LIVE_KEYS } from './live-settings.js';
import { notifications } from './notify/routes.js';
import { readError } from './read-error.js';
import { findCollector, stopCollector } from './running-collector.js';
import { storedPositions } from './stored-positions.js';
import { loadUplink } from './uplink/centre.js';
import { uplink } from './uplink/uplink.js';

/** A running collector. */
export interface Collector extends Endpoint {
  /** Folder of the history. */
  readonly data: string;
}

/** Program that runs the collector. The set-up page needs it. */
export interface CollectorProgram {
  /** Sources of its settings. The set-up page writes to their file. */
  readonly sources: SettingSources;
  /** File with the whole hook command, for `installHooks` in `@aepkit/agents/hooks`. */
  readonly hookCommand: string;
  /** File that runs `aep`, so that hooks can start the collector. */
  readonly main: string;
}

/** Number of sessions that a replay of everything covers. */
const REPLAYED_SESSIONS = 100_000;

/**
 * Starts a collector: an endpoint that stores Events on disk, and accepts hook calls of agents.
 *
 * @param given settings that differ from their defaults
 * @param program without it, the page can neither connect agents nor change settings
 * @throws EndpointError, AccessConfigError
 *
 * @example
 * ```ts
 * const collector = await startCollector({ port: 0, data: '/tmp/history' });
 * console.log(collector.url);
 * await collector.close();
 * ```
 */
export async function startCollector(given: Partial<CollectorValues> = {}, log: EndpointLog = SILENT_LOG, program?: CollectorProgram): Promise<Collector> {
  const values: CollectorValues = { ...resolveSettings(collectorSettings).values, ...given };
  const { data } = values;
  const settings = createLiveSettings(values, program?.sources, log);
  const hooks = await loadHooks(settings, program && startCommand(program));
  const centre = await loadUplink(values);
  const endpoint = await startEndpoint({
    role: 'collector',
    values,
    log,
    ownerTokenFile: ownerTokenFile(data),
    tokenFile: tokenFile(data),
    // Only routes of the owner change settings and hooks, so their errors may name files.
    readError: (error) => (error instanceof HookError || error instanceof ConfigError ? new RouteError(409, error.code, error.message) : readError(error)),
    open: async () => {
      const { id, history, keys } = await openData(data, values, log);
      // One process has to number all hook calls of a session, so collectors that share a database take none.
      const local = values.store === undefined ? [setupRoutes(settings, program?.hookCommand), hooks(history)] : [agentsRoute()];
      if (history.backup !== undefined) log.info({ copy: history.backup }, 'the history was upgraded; delete this copy of the old one when you no longer need it');
      return {
        id,
        events: history,
        sessions: REPLAYED_SESSIONS,
        positions: () => storedPositions(history),
        plugins: [
          consolePage,
          ...createApi([importRoutes(history), uplink(history, centre, values['shutdown-ms']), historyRoutes(history), retention(history, values, centre), keyRoutes(keys, values['public-url']), ...local, notifications(history, settings)]),
          () => settings,
        ],
        check: () => history.sync?.() ?? history.stats(),
        bytes: () => history.stats().then(({ databaseBytes, walBytes }) => databaseBytes + walBytes),
        close: () => history.close(),
      };
    },
  });
  return { ...endpoint, data };
}

/** Returns the command with which hooks start the collector. Flags and variables of this run are not part of it. */
function startCommand({ sources, main }: CollectorProgram): readonly [string, ...string[]] {
  const file = configPath(sources);
  return [nodePath(), main, 'collector', ...(file === undefined || file === sources.userConfig ? [] : ['--config', resolve(file)])];
}

/**
 * Runs a collector as a program; see `runEndpoint`. It replaces one from before an upgrade. If another one runs already, it says so and ends, or throws
 * EndpointError `data-unusable` if flags would have no effect.
 */
export async function runCollector(program: CollectorProgram): Promise<number> {
  const wanted = loadSettings(collectorSettings, program.sources).values;
  const other = await findCollector(wanted.data, program.hookCommand);
  if (other?.isOutdated === true) await stopCollector(wanted.data);
  else if (other !== undefined) {
    const isMet = (key: string): boolean => key === 'data' || (key === 'port' && String(wanted.port) === new URL(other.url).port);
    const ignored = Object.keys(program.sources.flags ?? {}).filter((key) => !isMet(key)).map((key) => `--${key}`);
    const stop = program.sources.flags?.data === undefined ? 'aep stop' : `aep stop --data ${wanted.data}`;
    const advice = `Stop it first: ${stop}. To run a second collector, name another folder with --data`;
    if (ignored.length > 0) throw new EndpointError('data-unusable', `cannot apply ${ignored.join(', ')}: aepkit runs already (${other.url}). ${advice}`);
    process.stderr.write(`${await greeting('aepkit runs already', other)}It runs as process ${other.pid}. To stop it: ${stop}\n`);
    return 0;
  }
  const start = async (values: CollectorValues, log: EndpointLog): Promise<Collector> => {
    const collector = await startCollector(values, log, program);
    for (const folder of hookFolders(collector.data, collector.url)) {
      await writeHookFolder(folder, program.hookCommand).catch((error: unknown) => {
        log.warn({ err: error }, 'cannot renew the hook command');
      });
    }
    return collector;
  };
  const describe = ({ data }: Collector): string => `history in ${wanted.store ?? data}`;
  const greet = async ({ url, data }: Collector): Promise<string> => `${await greeting('aepkit runs', (await readOwnerToken(ownerTokenFile(data), { url })) ?? { url })}Press Ctrl-C to stop it.\n`;
  return await runEndpoint({ name: 'collector', settings: collectorSettings, liveKeys: LIVE_KEYS, start, describe, greet }, program.sources);
}

/** Returns the address of the page for a person at a terminal. Its code lets one browser in. A log does not get that code. */
async function greeting(state: string, { url, token }: { readonly url: string; readonly token?: string }): Promise<string> {
  const address = token === undefined || !process.stderr.isTTY ? new URL('/', url).href : await pageAddress({ url, token }).catch(() => new URL('/', url).href);
  return `\n${state}. Open this address to see your agents:\n\n  ${address}\n\n`;
}

async function openData(folder: string, values: CollectorValues, log: EndpointLog): Promise<{ readonly id: string; readonly history: History; readonly keys: BrowserKeys }> {
  try {
    makeFolder(folder);
    const id = await endpointId(folder);
    const keys = await BrowserKeys.load(browserKeyFile(folder));
    if (values.store !== undefined) return { keys, ...(await openDatabase(values.store, values, log)) };
    const history = await openHistory({
      path: historyFile(folder),
      buffer: values.buffer,
      sessions: REPLAYED_SESSIONS,
      synchronous: values.synchronous === 'full' ? 'FULL' : 'NORMAL',
    });
    return { id, history, keys };
  } catch (error) {
    if (error instanceof EndpointError) throw error;
    const detail = error instanceof HistoryError && error.code === 'locked' ? 'another collector uses it; stop that one, or name another folder with --data' : error instanceof Error ? error.message : String(error);
    throw new EndpointError('data-unusable', `cannot use the data folder ${folder}: ${detail}`, { cause: error });
  }
}

async function openDatabase(url: string, values: CollectorValues, log: EndpointLog): Promise<{ readonly id: string; readonly history: History }> {
  const { openPostgresHistory } = await import('@aepkit/history-postgres');
  const { buffer, 'store-password-file': file } = values;
  const onError = (error: unknown): void => log.error({ err: error }, 'the database does not work. The collector tries again each second');
  try {
    const password = file === undefined ? undefined : (await readPrivateFile(file)).replace(/\r?\n$/, '');
    const history = await openPostgresHistory({ url, password, buffer, sessions: REPLAYED_SESSIONS, onError, onWarning: (message) => log.warn({}, message) });
    return { id: history.id, history };
  } catch (error) {
    throw new EndpointError('data-unusable', `cannot use the database: ${(error as Error).message}. Check store and store-password-file`, { cause: error });
  }
}

/** Returns the id of the endpoint with this data folder. It is created once and stored, so that other endpoints recognise it. */
async function endpointId(folder: string): Promise<string> {
  const file = join(folder, 'endpoint-id');
  try {
    const text = (await readFile(file, 'utf8')).trim();
    if (/^[0-9A-HJKMNP-TV-Z]{26}$/.test(text)) return text;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
  const id = createId();
  await writeFile(file, `${id}\n`, { mode: 0o600 });
  return id;
}
