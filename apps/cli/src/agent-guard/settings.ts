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
  INSPECTED_SETTINGS,
  isListed,
  MONITOR_SETTINGS,
  type Rule,
  SCRATCH_SETTINGS,
  STORE_SETTINGS,
} from './allowlist.js';
import { isOccupied, openScratch } from './scratch.js';

/** Otherwise an agent's server could read the user's whole history, and pass it on. */
export const NOT_AS_OWNER = { 'upstream-as-owner': false };

type Flags = Readonly<Record<string, unknown>>;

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
  flags: Flags,
): Promise<string | undefined> {
  const { relay, collector, monitor } = await context.servers();
  if (purpose === 'inspect') {
    const choices = [monitor, collector, relay].flatMap((server) => listChoices(server, {}));
    return checkChoices(context, choices, INSPECTED_SETTINGS) ?? checkPlugins(choices);
  }
  if (purpose === 'relay') {
    // A relay reads only a file that `AEP_CONFIG` names, so the user's doesn't get a pass.
    const choices = listChoices(relay, flags).map((choice) => ({ ...choice, isFromFile: false }));
    return checkChoices(context, choices, STORE_SETTINGS);
  }
  return purpose === 'collector'
    ? await checkCollector(context, collector, flags)
    : await checkMonitor(context, monitor, flags);
}

/** An agent's collector is always a scratch one, since the default data folder is the user's. */
async function checkCollector(
  context: MonitorContext,
  collector: Server,
  flags: Flags,
): Promise<string | undefined> {
  const choices = chosenByAgent(context, listChoices(collector, flags));
  const data = resolveDataFolder(collector, flags);
  const store = findStore(choices);
  const problem = checkChoices(context, choices, STORE_SETTINGS);
  if (problem !== undefined) return problem;
  if (store === undefined) {
    return isInWorkspace(context, data)
      ? await checkScratch(context, data, choices)
      : 'run a collector without a --data folder in this project';
  }
  return (
    (await checkStore(context, store)) ??
    (await checkScratch(context, flags.data === undefined ? store : data, choices))
  );
}

async function checkMonitor(
  context: MonitorContext,
  monitor: Server,
  flags: Flags,
): Promise<string | undefined> {
  const choices = listChoices(monitor, flags);
  const agentChoices = chosenByAgent(context, choices);
  const data = resolveDataFolder(monitor, flags);
  if (isInWorkspace(context, data)) {
    return (
      checkChoices(context, choices, SCRATCH_SETTINGS) ??
      (await checkScratch(context, data, agentChoices))
    );
  }
  return (
    checkLocations(context, data, agentChoices) ??
    checkChoices(context, choices, MONITOR_SETTINGS) ??
    checkPlugins(choices) ??
    checkNotifyCommand(choices)
  );
}

/** Returns the settings for an agent's collector, or undefined for a person's. */
export async function prepareScratchCollector(
  context: MonitorContext,
  { collector }: Servers,
  flags: Flags,
): Promise<SettingSources | undefined> {
  if (findAgent() === undefined) return undefined;
  const choices = chosenByAgent(context, listChoices(collector, flags));
  const data = resolveDataFolder(collector, flags);
  const store = findStore(choices);
  // Without `--data`, the store's folder serves as both, so the user's stays out of reach.
  const folders =
    store === undefined
      ? { data: await openScratch(data) }
      : await openStore(store, flags.data === undefined ? undefined : data);
  return { options: { ...toScratchOptions(choices), ...folders } };
}

/** Returns the settings for a monitor on an agent's own folder, or undefined for any other. */
export async function prepareScratchMonitor(
  context: MonitorContext,
  { monitor }: Servers,
  flags: Flags,
): Promise<SettingSources | undefined> {
  if (findAgent() === undefined) return undefined;
  const requestedFolder = resolveDataFolder(monitor, flags);
  if (!isInWorkspace(context, requestedFolder)) return undefined;
  const choices = chosenByAgent(context, listChoices(monitor, flags));
  const data = await openScratch(requestedFolder);
  const isolation = { spool: 'off', 'disable-plugins': ['tailscale'] };
  return { flags: { data }, options: { ...toScratchOptions(choices), ...isolation, data } };
}

/** A scratch server gets none of the user's secrets, stores or channels. */
function toScratchOptions(choices: readonly Choice[]) {
  const values = Object.fromEntries(choices.map(({ key, value }) => [key, value]));
  return { port: 0, ...values, ...NOT_AS_OWNER };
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

function resolveDataFolder(server: Server, flags: Flags): string {
  const { values } = loadSomeSettings(collectSettings(server), { ...server.sources, flags });
  return String(values.data);
}

function listChoices(server: Server, flags: Flags): Choice[] {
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

/** The server keeps trusting its data folder and settings file long after this check. */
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
    : `run their monitor with the settings in ${context.settingsFile}`;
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
  // Hooks report to whichever server has their port, and take its decisions.
  const { port } = endpointSettings;
  const userPort = loadSomeSettings({ port }, { ...context.sources, env: {} }).values.port;
  const requestedPort = choices.find(({ key }) => key === 'port')?.value;
  if (requestedPort !== 0 && (requestedPort === port.default || requestedPort === userPort)) {
    return "start another server on their monitor's port";
  }
  if (!isInWorkspace(context, data)) return 'use this data folder outside the project';
  return (await isOccupied(data))
    ? 'use existing files as a data folder (a new or empty folder is fine)'
    : undefined;
}
