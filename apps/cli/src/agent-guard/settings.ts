// Flags, variables and files set the same things, so one allowlist covers all three.
import { existsSync, readdirSync } from 'node:fs';
import { homedir, userInfo } from 'node:os';

import { readOwnerToken } from '@aepkit/access/owner-token';
import type { Server } from '@aepkit/commands/server';
import {
  configPath,
  endpointSettings,
  loadSomeSettings,
  type SettingSources,
  variableName,
} from '@aepkit/config';
import { isSamePath } from '@aepkit/config/folders';
import { collectSettings } from '@aepkit/endpoint';
import { isHiddenInHome, isInWorkspace, type MonitorContext } from '@aepkit/monitor-commands';
import { historyFile, ownerTokenFile, tokenFile } from '@aepkit/storage/data-folder';
import { ignoreErrors } from '@aepkit/utils';

import { findAgent } from './agent.js';
import {
  COLLECTOR_SETTINGS,
  INSPECTED_SETTINGS,
  isListed,
  type Rule,
  SCRATCH_SETTINGS,
} from './allowlist.js';

/** Otherwise an agent's server could read the user's whole history, and pass it on. */
export const NOT_AS_OWNER = { 'upstream-as-owner': false };

/** A setting that doesn't have its default. */
interface Choice {
  readonly key: string;
  readonly value: unknown;
  readonly isFromFile: boolean;
  /** Such as `AEP_PORT`. */
  readonly place: string;
}

/** Returns what is wrong with the settings of an agent, as the object of "only a person may". */
export async function checkSettings(
  context: MonitorContext,
  use: NonNullable<Rule['settings']>,
  flags: Readonly<Record<string, unknown>>,
): Promise<string | undefined> {
  const { collector, relay } = await context.servers();
  if (use === 'inspect') {
    const choices = [collector, relay].flatMap((server) => listChoices(server, {}));
    return checkChoices(context, choices, INSPECTED_SETTINGS) ?? checkPlugins(choices);
  }
  if (use === 'relay') {
    // A relay reads only a file that `AEP_CONFIG` names, so the user's doesn't get a pass.
    const choices = listChoices(relay, flags).map((choice) => ({ ...choice, isFromFile: false }));
    return checkChoices(context, choices, SCRATCH_SETTINGS);
  }

  const choices = listChoices(collector, flags);
  const data = findData(collector, flags);
  if (isInWorkspace(context, data)) {
    return (
      checkChoices(context, choices, SCRATCH_SETTINGS) ??
      (await checkScratch(data, ofAgent(context, choices)))
    );
  }
  const isNew =
    ofAgent(context, choices).some(({ key }) => key === 'data') && !existsSync(historyFile(data));
  if (isNew) return 'create a data folder outside of this project';
  return (
    checkChoices(context, choices, COLLECTOR_SETTINGS) ??
    checkPlugins(choices) ??
    checkCommand(choices)
  );
}

/**
 * Returns the settings of a scratch collector: one that an agent starts on a folder of its own.
 * The agent can make itself the owner there, so it gets no secret, store or channel of the user.
 * Undefined for any other collector.
 */
export function findScratchSources(
  context: MonitorContext,
  collector: Server,
  flags: Readonly<Record<string, unknown>>,
): SettingSources | undefined {
  if (findAgent() === undefined) return undefined;
  const data = findData(collector, flags);
  if (!isInWorkspace(context, data)) return undefined;

  const kept = ofAgent(context, listChoices(collector, flags));
  const chosen = Object.fromEntries(kept.map(({ key, value }) => [key, value]));
  const apart = { ...NOT_AS_OWNER, spool: 'off', 'disable-plugins': ['tailscale'] };
  return { flags: { data }, options: { port: 0, ...chosen, ...apart } };
}

function findData(collector: Server, flags: Readonly<Record<string, unknown>>): string {
  const { values } = loadSomeSettings(collectSettings(collector), { ...collector.sources, flags });
  return String(values.data);
}

function listChoices(server: Server, flags: Readonly<Record<string, unknown>>): Choice[] {
  const settings = collectSettings(server);
  const { values, origins } = loadSomeSettings(settings, { ...server.sources, options: {}, flags });
  return Object.entries(settings).flatMap(([key, setting]) => {
    const origin = origins[key] ?? 'default';
    if (origin === 'default') return [];
    const place = {
      flag: `--${key}`,
      environment: variableName(key, setting),
      file: `${key} in ${configPath(server.sources) ?? ''}`,
    }[origin];
    return { key, value: values[key], isFromFile: origin === 'file', place };
  });
}

function checkChoices(
  context: MonitorContext,
  choices: readonly Choice[],
  allowed: string,
): string | undefined {
  for (const { key, value, place } of ofAgent(context, choices)) {
    if (!isListed(allowed, key)) return `use ${place}`;
    if (key !== 'weida') continue;
    for (const address of value as readonly string[]) {
      if (address.includes('://') || !isInWorkspace(context, address)) {
        return 'listen anywhere but on a socket in this project';
      }
    }
  }
  return undefined;
}

/** Leaves out what the user has written. `AEP_CONFIG` and `XDG_CONFIG_HOME` can lead elsewhere. */
function ofAgent(context: MonitorContext, choices: readonly Choice[]): readonly Choice[] {
  const file = context.settingsFile;
  const isUsers =
    file === context.sources.userConfig && isHiddenInHome(file) && !isInWorkspace(context, file);
  return isUsers ? choices.filter(({ isFromFile }) => !isFromFile) : choices;
}

/** Not even the user's own: the agent may be working on that plugin. */
function checkPlugins(choices: readonly Choice[]): string | undefined {
  const found = choices.find(({ key, value }) => key === 'plugins' && String(value) !== '');
  return found && `use ${found.place}`;
}

/** With a home folder of its choice, the agent has written the user's settings itself. */
function checkCommand(choices: readonly Choice[]): string | undefined {
  const isRealHome = isSamePath(ignoreErrors(() => userInfo().homedir) ?? '', homedir());
  const found = isRealHome ? undefined : choices.find(({ key }) => key === 'notify-command');
  return found && `use ${found.place}`;
}

async function checkScratch(data: string, choices: readonly Choice[]): Promise<string | undefined> {
  // Hooks report to whichever collector has the default port, and take its decisions.
  const port = choices.find(({ key }) => key === 'port');
  if (port?.value === endpointSettings.port.default) {
    return 'put another collector on the default port';
  }
  if (existsSync(tokenFile(data))) return 'use a data folder with tokens in this project';
  // A forged file could name any process as an outdated collector, which is then stopped.
  if ((await readOwnerToken(ownerTokenFile(data))) !== undefined) {
    return 'replace a running collector';
  }
  // A link could lead to the user's history or hook socket.
  const entries = ignoreErrors(() => readdirSync(data, { recursive: true, withFileTypes: true }));
  const hasLink = entries?.some((entry) => entry.isSymbolicLink());
  return hasLink === true ? 'use a data folder with links in this project' : undefined;
}
