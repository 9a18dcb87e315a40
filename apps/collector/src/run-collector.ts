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
  checkEndpoint,
  type EndpointDefinition,
  EndpointError,
  runEndpoint,
} from '@aepkit/endpoint';
import { definePlugin, type Plugin } from '@aepkit/plugin';
import { pageAddress } from '@aepkit/plugin-browser-keys';
import { hookFolders } from '@aepkit/plugin-hooks';
import { DATA_FOLDER } from '@aepkit/storage';

import { type CollectorProgram, withProgram } from './collector.js';
import { findCollector, type RunningCollector, stopCollector } from './running-collector.js';

/**
 * Runs a collector as a program; see `runEndpoint`. If a collector from before an upgrade uses the
 * data folder, it is stopped first. If an up-to-date collector uses the folder, this prints its
 * address and returns 0, or throws EndpointError `data-unusable` if flags would have no effect.
 */
export async function runCollector(program: CollectorProgram): Promise<number> {
  const { sources, hookCommand } = program;
  const { data, store, port } = loadSomeSettings(
    { ...dataSettings, port: endpointSettings.port },
    sources,
  ).values;
  const definition = defineProgram(program);

  const other = await findCollector(data, hookCommand);
  if (other !== undefined) {
    // With invalid settings, the running collector must stay.
    await checkEndpoint({ ...definition, sources });
    if (!other.isOutdated) return await reportRunning(other, { data, port }, sources);
    await stopCollector(data);
  }

  return await runEndpoint({
    ...definition,
    sources,
    description: `history in ${store ?? data}\n${keyAdvice(data, sources)}`,
    greet: async ({ url }) =>
      `${await greeting('aepkit runs', { data, url }, sources)}Press Ctrl-C to stop it.\n`,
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

/** Prints the address of a collector that runs already, and returns the exit code. */
async function reportRunning(
  { url, pid }: RunningCollector,
  { data, port }: { data: string; port: number },
  sources: SettingSources,
): Promise<number> {
  const { flags = {} } = sources;
  const stop = flags.data === undefined ? 'aep stop' : `aep stop --data ${data}`;
  const inForce = String(port) === new URL(url).port ? ['data', 'port'] : ['data'];
  const ignored = Object.keys(flags).filter((key) => !inForce.includes(key));
  if (ignored.length > 0) {
    const names = ignored.map((key) => `--${key}`).join(', ');
    const advice = `Stop it first: ${stop}. To run a second collector, name another folder with --data`;
    throw new EndpointError(
      'data-unusable',
      `cannot apply ${names}: aepkit runs already (${url}). ${advice}`,
    );
  }

  const message = await greeting('aepkit runs already', { data, url }, sources);
  process.stderr.write(`${message}It runs as process ${pid}. To stop it: ${stop}\n`);
  return 0;
}

/**
 * Returns the message with the address of the page. In a terminal, the address contains a code that
 * gives one browser a key. Other output may be logged, so it gets the plain address and
 * {@link keyAdvice}.
 */
async function greeting(
  state: string,
  { data, url }: { data: string; url: string },
  sources: SettingSources,
): Promise<string> {
  // Agents can have a terminal, too.
  const isForPerson = process.stderr.isTTY && findRunningAgent() === undefined;
  const owner = isForPerson ? await proveOwner(ownerTokenFile(data)) : undefined;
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
