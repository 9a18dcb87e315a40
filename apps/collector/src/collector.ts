import { readFile, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';

import { readOwnerToken } from '@aepkit/access/owner-token';
import { HookError, nodePath, writeHookFolder } from '@aepkit/agents/hooks';
import {
  collectorSettings,
  type CollectorValues,
  ConfigError,
  configPath,
  loadSettings,
  resolveSettings,
  type SettingSources,
} from '@aepkit/config';
import {
  type Endpoint,
  EndpointError,
  type EndpointLog,
  explained,
  RouteError,
  runEndpoint,
  SILENT_LOG,
  startEndpoint,
} from '@aepkit/endpoint';
import { createId, type Position, positionOf } from '@aepkit/envelope';
import {
  type History,
  type HistoryReader,
  openHistory,
  type SessionSummary,
} from '@aepkit/history';
import { errorCode, makeFolder, orMissing, readPrivateFile } from '@aepkit/utils/files';

import { createApi, readError } from './api/api.js';
import { retention } from './api/deletion-routes.js';
import { importRoutes } from './api/export-import-routes.js';
import { keyRoutes } from './api/key-routes.js';
import { historyRoutes } from './api/routes.js';
import { agentsRoute, setupRoutes } from './api/setup-routes.js';
import { BrowserKeys } from './browser-keys.js';
import { consolePage, pageAddress } from './console.js';
import { browserKeyFile, historyFile, ownerTokenFile, tokenFile } from './data-folder.js';
import { loadHooks } from './hooks.js';
import { hookFolders } from './hooks/socket.js';
import { createLiveSettings, LIVE_KEYS } from './live-settings.js';
import { notifications } from './notify/notifier.js';
import { findCollector, stopCollector } from './running-collector.js';
import { loadUplink } from './uplink/centre.js';
import { uplink } from './uplink/sender.js';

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

/**
 * Maximum number of sessions that a consumer gets if it asks for a replay of everything. The latest
 * sessions count.
 */
const REPLAYED_SESSIONS = 100_000;

/**
 * Starts a collector: an endpoint that stores Events on disk, and accepts hook calls of agents.
 *
 * @param given settings that differ from their defaults
 * @param program without it, the page can neither connect agents nor change settings
 * @throws ConfigError, EndpointError, AccessConfigError
 *
 * @example
 * ```ts
 * const collector = await startCollector({ port: 0, data: '/tmp/history' });
 * console.log(collector.url);
 * await collector.close();
 * ```
 */
export async function startCollector(
  given: Partial<CollectorValues> = {},
  log: EndpointLog = SILENT_LOG,
  program?: CollectorProgram,
): Promise<Collector> {
  const { values } = resolveSettings(collectorSettings, { options: given });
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
    readError: (error) =>
      error instanceof HookError || error instanceof ConfigError
        ? new RouteError(409, error.code, error.message)
        : readError(error),
    open: async () => {
      const { id, history, browserKeys } = await explained(
        'data-unusable',
        `cannot use the data folder ${data}`,
        () => openData(values, log),
        whyUnusable,
      );
      // One process has to number all hook calls of a session, so collectors that share a database
      // (`store`) accept no hook calls.
      const local = values.store === undefined ? [setupRoutes, hooks] : [agentsRoute];
      // `settings` is a plug-in too: it watches the settings file from start to close.
      const plugins = [
        consolePage,
        importRoutes,
        uplink,
        historyRoutes,
        retention,
        keyRoutes,
        ...local,
        notifications,
        () => settings,
      ];
      if (history.backup !== undefined) {
        log.info(
          { copy: history.backup },
          'the history was upgraded; delete this copy of the old one when you no longer need it',
        );
      }
      return {
        id,
        events: history,
        sessions: REPLAYED_SESSIONS,
        positions: () => storedPositions(history),
        plugins: createApi(
          { history, settings, browserKeys, centre, hookCommand: program?.hookCommand },
          plugins,
        ),
        check: () => history.sync?.() ?? history.stats(),
        bytes: () =>
          history.stats().then(({ databaseBytes, walBytes }) => databaseBytes + walBytes),
        close: () => history.close(),
      };
    },
  });
  return { ...endpoint, data };
}

/**
 * Returns the command with which hooks start the collector. Flags and variables of this run are not
 * part of it.
 */
function startCommand({ sources, main }: CollectorProgram): readonly [string, ...string[]] {
  const file = configPath(sources);
  return [
    nodePath(),
    main,
    'collector',
    ...(file === undefined || file === sources.userConfig ? [] : ['--config', resolve(file)]),
  ];
}

/**
 * Runs a collector as a program; see `runEndpoint`. If a collector from before an upgrade uses the
 * data folder, it is stopped first. If an up-to-date collector uses the folder, this prints its
 * address and returns 0, or throws EndpointError `data-unusable` if flags would have no effect.
 */
export async function runCollector(program: CollectorProgram): Promise<number> {
  const wanted = loadSettings(collectorSettings, program.sources).values;
  const other = await findCollector(wanted.data, program.hookCommand);
  if (other?.isOutdated === true) await stopCollector(wanted.data);
  else if (other !== undefined) {
    const isInForce = (key: string): boolean =>
      key === 'data' || (key === 'port' && String(wanted.port) === new URL(other.url).port);
    const ignored = Object.keys(program.sources.flags ?? {})
      .filter((key) => !isInForce(key))
      .map((key) => `--${key}`);
    const stop =
      program.sources.flags?.data === undefined ? 'aep stop' : `aep stop --data ${wanted.data}`;
    const advice = `Stop it first: ${stop}. To run a second collector, name another folder with --data`;
    if (ignored.length > 0) {
      throw new EndpointError(
        'data-unusable',
        `cannot apply ${ignored.join(', ')}: aepkit runs already (${other.url}). ${advice}`,
      );
    }
    process.stderr.write(
      `${await greeting('aepkit runs already', wanted.data, other.url, program.sources)}It runs as process ${other.pid}. To stop it: ${stop}\n`,
    );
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
  const describe = ({ data }: Collector): string =>
    `history in ${wanted.store ?? data}\n${keyAdvice(data, program.sources)}`;
  const greet = async ({ url, data }: Collector): Promise<string> =>
    `${await greeting('aepkit runs', data, url, program.sources)}Press Ctrl-C to stop it.\n`;
  return await runEndpoint(
    { name: 'collector', settings: collectorSettings, liveKeys: LIVE_KEYS, start, describe, greet },
    program.sources,
  );
}

/**
 * Returns the message with the address of the page. In a terminal, the address contains a code that
 * gives one browser a key. Other output may be logged, so it gets the plain address and
 * {@link keyAdvice}.
 */
async function greeting(
  state: string,
  data: string,
  url: string,
  sources: SettingSources,
): Promise<string> {
  const owner = process.stderr.isTTY ? await readOwnerToken(ownerTokenFile(data)) : undefined;
  const address = owner && (await pageAddress(owner).catch(() => undefined));
  if (address === undefined) return `${state} at ${url}. ${keyAdvice(data, sources)}\n`;
  return `\n${state}. Open this address to see your agents:\n\n  ${address}\n\n`;
}

/** Returns advice on how to get a key for the page. It contains no secret, so it is safe to log. */
function keyAdvice(data: string, sources: SettingSources): string {
  const { flags, env = {}, userConfig } = sources;
  // `aep console` finds a collector by its data folder, and does not know the flags, variables and
  // settings file of this run.
  const variable =
    (flags?.data ?? env.AEP_DATA) === undefined && configPath(sources) === userConfig
      ? ''
      : `AEP_DATA="${resolve(data)}" `;
  // After `npm start` or `npx`, the command is not on the user's PATH.
  const aep = env.npm_command === undefined ? 'aep' : 'npx --no aep';
  return `The page needs a key, which is never logged. For an address with a key, run: ${variable}${aep} console`;
}

async function openData(
  values: CollectorValues,
  log: EndpointLog,
): Promise<{ id: string; history: History; browserKeys: BrowserKeys }> {
  const { data, store, buffer } = values;
  makeFolder(data);
  const id = await endpointId(data);
  const browserKeys = await BrowserKeys.load(browserKeyFile(data));
  if (store === undefined) {
    const synchronous = values.synchronous === 'full' ? 'FULL' : 'NORMAL';
    return {
      id,
      browserKeys,
      history: await openHistory({
        path: historyFile(data),
        buffer,
        sessions: REPLAYED_SESSIONS,
        synchronous,
      }),
    };
  }
  const withAdvice = (error: Error): string =>
    `${error.message}. Check store and store-password-file`;
  const history = await explained(
    'data-unusable',
    'cannot use the database',
    () => openDatabase(store, values, log),
    withAdvice,
  );
  return { id: history.id, browserKeys, history };
}

function whyUnusable(error: Error): string {
  return errorCode(error) === 'locked'
    ? 'another collector uses it; stop that one, or name another folder with --data'
    : error.message;
}

async function openDatabase(
  url: string,
  { buffer, 'store-password-file': file }: CollectorValues,
  log: EndpointLog,
) {
  const { openPostgresHistory } = await import('@aepkit/history-postgres');
  const onError = (error: unknown): void =>
    log.error({ err: error }, 'the database does not work. The collector tries again each second');
  const password =
    file === undefined ? undefined : (await readPrivateFile(file)).replace(/\r?\n$/, '');
  return await openPostgresHistory({
    url,
    password,
    buffer,
    sessions: REPLAYED_SESSIONS,
    onError,
    onWarning: (message) => log.warn({}, message),
  });
}

/**
 * Returns the id of the endpoint with this data folder, a ULID. It is created once and stored, so
 * that other endpoints recognise it.
 */
async function endpointId(folder: string): Promise<string> {
  const file = join(folder, 'endpoint-id');
  const stored = (await orMissing(readFile(file, 'utf8')))?.trim() ?? '';
  if (/^[0-9A-HJKMNP-TV-Z]{26}$/.test(stored)) return stored;
  const id = createId();
  await writeFile(file, `${id}\n`, { mode: 0o600 });
  return id;
}

const PAGE_SESSIONS = 1000;

/** Returns the position of the last stored Event of each session. */
async function storedPositions(
  history: HistoryReader,
): Promise<(Position & { readonly source: string })[]> {
  const positions = [];
  let before: SessionSummary | undefined;
  do {
    const page = await history.sessions({ limit: PAGE_SESSIONS, before });
    for (const { source, session } of page) {
      for await (const { event } of history.events({ source, session, order: 'descending' })) {
        const position = positionOf(event);
        // Events without a position can follow the last one that has one.
        if (position === undefined) continue;
        positions.push({ source, ...position });
        break;
      }
    }
    before = page[PAGE_SESSIONS - 1];
  } while (before !== undefined);
  return positions;
}
