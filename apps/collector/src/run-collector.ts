// The collector as a program: it takes over from an outdated one, and greets its user.
import { resolve } from 'node:path';

import { ownerTokenFile, proveOwner } from '@aepkit/access/owner-token';
import { writeHookFolder } from '@aepkit/agents/hooks';
import { findRunningAgent } from '@aepkit/agents/running-agent';
import {
  configPath,
  dataSettings,
  endpointSettings,
  loadSomeSettings,
  type SettingSources,
} from '@aepkit/config';
import {
  checkConfiguration,
  type EndpointDefinition,
  EndpointError,
  runEndpoint,
} from '@aepkit/endpoint';
import { Installation } from '@aepkit/installation';
import { definePlugin, type Plugin } from '@aepkit/plugin';
import { pageAddress } from '@aepkit/plugin-core';
import { hookFolders } from '@aepkit/plugin-live';
import { DATA_FOLDER } from '@aepkit/storage';
import { findCollector, stopCollector } from '@aepkit/storage/running-collector';

import {
  COLLECTOR,
  type CollectorOptions,
  type CollectorProgram,
  withPage,
  withProgram,
} from './collector.js';
import { openBrowser } from './open-browser.js';

/** Options of {@link runCollector}. */
export interface RunCollectorOptions extends Pick<CollectorOptions, 'page'> {
  /** Whether to open the page in a browser, if a person runs this in a terminal. Default false. */
  readonly open?: boolean | undefined;
  /** Whether it's a throwaway that can't connect agents or install anything. Default false. */
  readonly isScratch?: boolean | undefined;
}

/**
 * Runs a collector as a program; see `runEndpoint`. If a collector from before an upgrade uses the
 * data folder, it is stopped first. If an up-to-date collector uses the folder, this prints its
 * address and returns 0, or throws EndpointError `data-unusable` if flags would have no effect.
 */
export async function runCollector(
  program: CollectorProgram,
  { open = false, page, isScratch = false }: RunCollectorOptions = {},
): Promise<number> {
  const { sources, hookCommand } = program;
  const { data, store, port } = loadSomeSettings(
    { ...dataSettings, port: endpointSettings.port },
    sources,
  ).values;
  const definition = withPage(isScratch ? COLLECTOR : defineProgram(program), page);
  const aep = await new Installation(program.main).commandName();
  const advice = keyAdvice(data, sources, aep);

  const other = await findCollector(data, hookCommand);
  if (other !== undefined) {
    // With invalid settings, the running collector must stay.
    await checkConfiguration({ ...definition, sources });
    if (!other.isOutdated) {
      const { flags = {} } = sources;
      const stop =
        flags.data === undefined ? `${aep} collector stop` : `${aep} collector stop --data ${data}`;
      rejectIgnoredFlags(Object.keys(flags), { url: other.url, port, stop });

      const address = await findAddress(data);
      const message = greeting('aepkit runs already', { url: other.url, address, advice });
      process.stderr.write(`${message}It runs as process ${other.pid}. To stop it: ${stop}\n`);
      if (open && address !== undefined) await openBrowser(address);
      return 0;
    }
    await stopCollector(data);
  }

  return await runEndpoint({
    ...definition,
    sources,
    description: `history in ${store ?? data}\n${advice}`,
    async greet({ url }) {
      const address = await findAddress(data);
      if (open && address !== undefined) void openBrowser(address);
      return `${greeting('aepkit runs', { url, address, advice })}Press Ctrl-C to stop it.\n`;
    },
  });
}

/** Returns the collector that {@link runCollector} runs. A check of its settings needs the same. */
export function defineProgram(program: CollectorProgram): EndpointDefinition {
  const definition = withProgram(program);
  const plugins = [...definition.plugins, createUpgradePlugin(program.hookCommand)];
  return { ...definition, plugins };
}

/** Creates a plugin that replaces the installed hook command with that of this version. */
function createUpgradePlugin(hookCommand: string): Plugin {
  return definePlugin({
    name: 'hook-upgrade',
    needs: { data: DATA_FOLDER },
    setup: ({ log }, _values, { data }) => ({
      async start(url) {
        for (const folder of hookFolders(data, url)) {
          await writeHookFolder(folder, hookCommand).catch((error: unknown) => {
            log.warn({ err: error }, 'cannot renew the hook command');
          });
        }
      },
    }),
  });
}

/** Throws EndpointError `data-unusable` if flags cannot apply, because a collector runs already. */
function rejectIgnoredFlags(
  flags: readonly string[],
  { url, port, stop }: { url: string; port: number; stop: string },
): void {
  const inForce = String(port) === new URL(url).port ? ['data', 'port'] : ['data'];
  const ignored = flags.filter((key) => !inForce.includes(key));
  if (ignored.length === 0) return;
  const names = ignored.map((key) => `--${key}`).join(', ');
  const advice = `Stop it first: ${stop}. To run a second collector, name another folder with --data`;
  throw new EndpointError(
    'data-unusable',
    `cannot apply ${names}: aepkit runs already (${url}). ${advice}`,
  );
}

/**
 * Returns the address of the page, with a code that gives one browser a key. Only a person in a
 * terminal gets it, because other output may be logged.
 */
async function findAddress(data: string): Promise<string | undefined> {
  // Agents can have a terminal, too.
  const isForPerson = process.stderr.isTTY && findRunningAgent() === undefined;
  const owner = isForPerson ? await proveOwner(ownerTokenFile(data)) : undefined;
  return owner && (await pageAddress(owner).catch(() => undefined));
}

/** Returns the message with the address of the page, or else with its URL and {@link keyAdvice}. */
function greeting(
  state: string,
  { url, address, advice }: { url: string; address: string | undefined; advice: string },
): string {
  if (address === undefined) return `${state} at ${url}. ${advice}\n`;
  return `\n${state}. Open this address to see your agents:\n\n  ${address}\n\n`;
}

/** Returns advice on how to get a key for the page. It contains no secret, so it is safe to log. */
function keyAdvice(data: string, sources: SettingSources, aep: string): string {
  const { flags, env = {}, userConfig } = sources;
  // `aep access pair` finds a collector by its data folder, and does not know the flags, variables
  // and settings file of this run.
  const variable =
    (flags?.data ?? env.AEP_DATA) === undefined && configPath(sources) === userConfig
      ? ''
      : `AEP_DATA="${resolve(data)}" `;
  return `The page needs a key, which is never logged. For an address with a key, run: ${variable}${aep} access pair`;
}
