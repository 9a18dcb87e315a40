// Flags, variables and files set the same things, so one allowlist covers all three.
import { existsSync } from 'node:fs';
import { homedir, userInfo } from 'node:os';

import { isInFolder, isSamePath } from '@aepkit/agents/folders';
import type { Server } from '@aepkit/commands/server';
import { endpointSettings, type Settings, type SettingSources } from '@aepkit/config';
import { configPath, loadSomeSettings, variableName } from '@aepkit/config/internal';
import { collectSettings } from '@aepkit/endpoint/internal';
import { historyFile } from '@aepkit/history/storage/data-folder';
import {
  isHiddenInHome,
  isInWorkspace,
  isUserOnlyPath,
  type MonitorContext,
  type Servers,
} from '@aepkit/monitor-commands';
import { ignoreErrors } from '@aepkit/utils';
import { realPath } from '@aepkit/utils/files';

import { findAgent } from './agent.js';
import {
  COLLECTOR_SETTINGS,
  INSPECTED_SETTINGS,
  isListed,
  type Rule,
  SCRATCH_SETTINGS,
  STORE_SETTINGS,
} from './allowlist.js';
import { isOccupied, openScratch } from './scratch.js';

/** Otherwise an agent's server could read the user's whole history, and pass it on. */
export const NOT_AS_OWNER = { 'upstream-as-owner': false };

/** A setting that was set explicitly. */
interface Choice {
  readonly key: string;
  readonly value: unknown;
  readonly isFromFile: boolean;
  /** Where it was set, such as `AEP_PORT`. */
  readonly source: string;
}

/** Returns why an agent can't use these settings, phrased to follow "only a person may". */
export async function checkSettings(
  context: MonitorContext,
  purpose: NonNullable<Rule['settings']>,
  flags: Readonly<Record<string, unknown>>,
): Promise<string | undefined> {
  const servers = await context.servers();
  const { monitor, relay } = servers;
  if (purpose === 'inspect') {
    const choices = [...listCollectorChoices(servers, {}), ...listChoices(relay, {})];
    return checkChoices(context, choices, INSPECTED_SETTINGS) ?? checkPlugins(choices);
  }
  if (purpose === 'relay') {
    // A relay reads only a file that `AEP_CONFIG` names, so the user's doesn't get a pass.
    const choices = listChoices(relay, flags).map((choice) => ({ ...choice, isFromFile: false }));
    return checkChoices(context, choices, STORE_SETTINGS);
  }

  const choices = listCollectorChoices(servers, flags);
  const agentChoices = chosenByAgent(context, choices);
  const data = resolveDataFolder(monitor, flags);
  const store = findStore(agentChoices);
  if (store !== undefined) {
    return (
      checkChoices(context, choices, STORE_SETTINGS) ??
      (await checkStore(context, store)) ??
      (await checkScratch(context, flags.data === undefined ? store : data, agentChoices))
    );
  }
  if (isInWorkspace(context, data)) {
    return (
      checkChoices(context, choices, SCRATCH_SETTINGS) ??
      (await checkScratch(context, data, agentChoices))
    );
  }
  // A relative path in the user's own file would lead into the agent's project.
  if (findStore(choices) !== undefined) return 'start their collector if it has a store';
  return (
    checkLocations(context, data, agentChoices) ??
    checkChoices(context, choices, COLLECTOR_SETTINGS) ??
    checkPlugins(choices) ??
    checkNotifyCommand(choices)
  );
}

/**
 * Returns the settings for a scratch collector, which an agent starts on a folder of its own, or
 * undefined for any other collector. It gets none of the user's secrets, stores or channels.
 */
export async function prepareScratchSources(
  context: MonitorContext,
  servers: Servers,
  flags: Readonly<Record<string, unknown>>,
): Promise<SettingSources | undefined> {
  if (findAgent() === undefined) return undefined;
  const agentChoices = chosenByAgent(context, listCollectorChoices(servers, flags));
  const agentValues = Object.fromEntries(agentChoices.map(({ key, value }) => [key, value]));
  const options = { port: 0, ...agentValues, ...NOT_AS_OWNER };
  const requestedFolder = resolveDataFolder(servers.monitor, flags);
  const requestedStore = findStore(agentChoices);
  if (requestedStore !== undefined) {
    // Without `--data`, the store's folder serves as both, so the user's stays out of reach.
    const folders = await openStore(
      requestedStore,
      flags.data === undefined ? undefined : requestedFolder,
    );
    return { options: { ...options, ...folders } };
  }

  if (!isInWorkspace(context, requestedFolder)) return undefined;
  const data = await openScratch(requestedFolder);
  const isolation = { spool: 'off', 'disable-plugins': ['tailscale'] };
  return { flags: { data }, options: { ...options, ...isolation, data } };
}

/** Only an empty folder can become a link, so if one is inside the other, the outer goes first. */
async function openStore(store: string, data: string | undefined) {
  if (data !== undefined && isInFolder(realPath(store), realPath(data))) {
    return { data: await openScratch(data), store: await openScratch(store) };
  }
  const folder = await openScratch(store);
  return { store: folder, data: data === undefined ? folder : await openScratch(data) };
}

function findStore(choices: readonly Choice[]): string | undefined {
  return choices.find(({ key }) => key === 'store')?.value as string | undefined;
}

/** Either collector could run, so this covers the settings of both. */
function listCollectorChoices(
  { monitor, collector }: Servers,
  flags: Readonly<Record<string, unknown>>,
): Choice[] {
  return [monitor, collector].flatMap((server) => listChoices(server, flags));
}

function resolveDataFolder(collector: Server, flags: Readonly<Record<string, unknown>>): string {
  const { values } = loadSomeSettings(collectSettings(collector), { ...collector.sources, flags });
  return String(values.data);
}

function listChoices(server: Server, flags: Readonly<Record<string, unknown>>): Choice[] {
  // A relay would throw at a store, which may well be meant for the collector.
  const { store, ...others } = collectSettings(server);
  const settings: Settings =
    server.role === 'relay' || store === undefined ? others : { ...others, store };
  const { values, origins } = loadSomeSettings(settings, { ...server.sources, options: {}, flags });
  return Object.entries(settings).flatMap(([key, setting]) => {
    const origin = origins[key] ?? 'default';
    if (origin === 'default') return [];
    const source = {
      flag: `--${key}`,
      environment: variableName(key, setting),
      file: `${key} in ${configPath(server.sources) ?? ''}`,
    }[origin];
    return { key, value: values[key], isFromFile: origin === 'file', source };
  });
}

function checkChoices(
  context: MonitorContext,
  choices: readonly Choice[],
  allowed: string,
): string | undefined {
  for (const { key, value, source } of chosenByAgent(context, choices)) {
    if (!isListed(allowed, key)) return `use ${source}`;
    if (key !== 'weida') continue;
    for (const address of value as readonly string[]) {
      if (address.includes('://') || !isInWorkspace(context, address)) {
        return 'listen anywhere but on a socket in this project';
      }
    }
  }
  return undefined;
}

/**
 * Drops the settings from the user's own file. `AEP_CONFIG` and `XDG_CONFIG_HOME` can point to a
 * file that the agent wrote, so its location is verified first.
 */
function chosenByAgent(context: MonitorContext, choices: readonly Choice[]): readonly Choice[] {
  const file = context.settingsFile;
  const isUserOwned =
    file === context.sources.userConfig && isHiddenInHome(file) && isUserOnlyPath(context, file);
  return isUserOwned ? choices.filter(({ isFromFile }) => !isFromFile) : choices;
}

/** Even the user's own plugins are refused, since the agent may be editing one. */
function checkPlugins(choices: readonly Choice[]): string | undefined {
  const choice = choices.find(({ key, value }) => key === 'plugins' && String(value) !== '');
  return choice && `use ${choice.source}`;
}

/** An agent that overrides the home folder may have written the "user's" settings itself. */
function checkNotifyCommand(choices: readonly Choice[]): string | undefined {
  const isRealHome = isSamePath(ignoreErrors(() => userInfo().homedir) ?? '', homedir());
  const choice = isRealHome ? undefined : choices.find(({ key }) => key === 'notify-command');
  return choice && `use ${choice.source}`;
}

/** The collector keeps trusting its data folder and settings file long after this check. */
function checkLocations(
  context: MonitorContext,
  data: string,
  choices: readonly Choice[],
): string | undefined {
  const isNew = choices.some(({ key }) => key === 'data') && !existsSync(historyFile(data));
  const isUserOwned = isSamePath(data, context.settings().data) && isUserOnlyPath(context, data);
  if (isNew || !isUserOwned) return 'use this data folder outside the project';
  return isUserOnlyPath(context, context.settingsFile)
    ? undefined
    : `run their collector with the settings in ${context.settingsFile}`;
}

/** A database would get the user's `PGPASSWORD`, and another folder may hold their Events. */
async function checkStore(context: MonitorContext, store: string): Promise<string | undefined> {
  const isFolder = !/^[\w+]{2,}:/.test(store);
  return isFolder && isInWorkspace(context, store) && !(await isOccupied(store))
    ? undefined
    : 'use a store other than a new or empty folder in this project';
}

async function checkScratch(
  context: MonitorContext,
  data: string,
  choices: readonly Choice[],
): Promise<string | undefined> {
  // Hooks report to whichever collector has their port, and take its decisions.
  const { port } = endpointSettings;
  const userPort = loadSomeSettings({ port }, { ...context.sources, env: {} }).values.port;
  const requestedPort = choices.find(({ key }) => key === 'port')?.value;
  if (requestedPort !== 0 && (requestedPort === port.default || requestedPort === userPort)) {
    return "start a second collector on the main collector's port";
  }
  if (!isInWorkspace(context, data)) return 'use this data folder outside the project';
  return (await isOccupied(data))
    ? 'use existing files as a data folder (a new or empty folder is fine)'
    : undefined;
}
