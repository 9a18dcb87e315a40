// The monitor as a program: it takes over from an outdated one, and greets its user.
import { resolve } from 'node:path';

import { localUrl, ownerTokenFile, proveOwner } from '@aepkit/access/internal/owner-token';
import { writeHookFolder } from '@aepkit/agents/hooks';
import { Installation } from '@aepkit/agents/installation';
import { findRunningAgent } from '@aepkit/agents/running-agent';
import { endpointSettings } from '@aepkit/config';
import { configPath, dataSettings, loadSomeSettings } from '@aepkit/config/internal';
import {
  checkConfiguration,
  type EndpointDefinition,
  EndpointError,
  runEndpoint,
} from '@aepkit/endpoint';
import { DATA_FOLDER } from '@aepkit/history/storage';
import {
  describeCollector,
  describeStop,
  findRunningServer,
  stopServer,
} from '@aepkit/history/storage/running-server';
import { definePlugin, type Plugin } from '@aepkit/plugin';
import { quoteWord } from '@aepkit/utils';

import { pageAddress } from '../core/index.js';
import { hookFolders } from '../live/index.js';
import { formatNextSteps, formatPairingHint } from './greeting.js';
import {
  MONITOR,
  type MonitorOptions,
  type MonitorProgram,
  withPage,
  withProgram,
} from './monitor.js';
import { openBrowser } from './open-browser.js';

export interface RunMonitorOptions extends Pick<MonitorOptions, 'page'> {
  /**
   * Opens the page in a browser, if a person is running this in a terminal.
   * @defaultValue false
   */
  readonly open?: boolean | undefined;
  /**
   * Runs a throwaway monitor that can't connect agents or install anything.
   * @defaultValue false
   */
  readonly isScratch?: boolean | undefined;
}

/**
 * Runs a monitor until it's stopped, and resolves to the exit code. An outdated monitor on the
 * same data folder is stopped first. If a current one is already running, this prints its address
 * and resolves to 0.
 *
 * @throws {@link EndpointError} `data-unusable` if flags can't apply to the running monitor.
 */
export async function runMonitor(
  program: MonitorProgram,
  { open = false, page, isScratch = false }: RunMonitorOptions = {},
): Promise<number> {
  const { sources, hookCommand } = program;
  const { data, port } = loadSomeSettings(
    { ...dataSettings, port: endpointSettings.port },
    sources,
  ).values;
  const definition = withPage(isScratch ? MONITOR : defineProgram(program), page);
  const aep = await commandPrefix(data, program);
  const isForAgent = findRunningAgent() !== undefined;

  const existingServer = await findRunningServer(data, hookCommand);
  if (existingServer?.isCollector === true) {
    // On another port, it keeps running, and only loses the owner token to the monitor.
    if (new URL(existingServer.url).port === String(port)) {
      throw new EndpointError('data-unusable', describeCollector(existingServer, data));
    }
  } else if (existingServer !== undefined) {
    // Don't stop the running monitor if the new settings are invalid.
    await checkConfiguration({ ...definition, sources });
    if (!existingServer.isOutdated) {
      const { url, pid } = existingServer;
      const stop = `To stop it, ${isForAgent ? 'ask your user to run' : 'run'}: ${aep} monitor stop`;
      rejectIgnoredFlags(Object.keys(sources.flags ?? {}), { url, port, stop });

      const address = await createPairingUrl(data);
      const steps = formatNextSteps({ url, address, aep, isForAgent });
      process.stderr.write(`aepkit is already running, as process ${pid}.\n${steps}${stop}\n`);
      if (open && address !== undefined) await openBrowser(address);
      return 0;
    }
    await stopServer(data);
  }

  return await runEndpoint({
    ...definition,
    sources,
    description: `history in ${data}`,
    async greet(endpoint) {
      const { isTTY } = process.stderr;
      const isService = !isTTY && !open && !isForAgent;
      if (isService) return `${formatPairingHint({ aep, isForAgent })}\n`;

      const address = await createPairingUrl(data);
      if (open && address !== undefined) void openBrowser(address);
      const url = localUrl(endpoint.url);
      const steps = formatNextSteps({ url, address, aep, isForAgent });
      return `${isTTY ? '\nThe aepkit monitor is running.\n' : ''}${steps}${describeStop(isTTY && !isForAgent)}\n`;
    },
  });
}

/** Returns the definition that {@link runMonitor} uses, so that its settings can be checked. */
export function defineProgram(program: MonitorProgram): EndpointDefinition {
  const definition = withProgram(program);
  const plugins = [...definition.plugins, createUpgradePlugin(program.hookCommand)];
  return { ...definition, plugins };
}

/** Creates a plugin that updates the installed hook command to this version. */
function createUpgradePlugin(hookCommand: string): Plugin {
  return definePlugin({
    name: 'hook-upgrade',
    needs: { data: DATA_FOLDER },
    setup: ({ logger }, _values, { data }) => ({
      async start(url) {
        for (const folder of hookFolders(data, url)) {
          await writeHookFolder(folder, hookCommand).catch((error: unknown) => {
            logger.warn({ err: error }, 'cannot renew the hook command');
          });
        }
      },
    }),
  });
}

function rejectIgnoredFlags(
  flags: readonly string[],
  { url, port, stop }: { url: string; port: number; stop: string },
): void {
  const matchingFlags = String(port) === new URL(url).port ? ['data', 'port'] : ['data'];
  const ignored = flags.filter((key) => !matchingFlags.includes(key));
  if (ignored.length === 0) return;
  const names = ignored.map((key) => `--${key}`).join(', ');
  const advice = `${stop}. To run a second monitor, name another folder with --data`;
  throw new EndpointError(
    'data-unusable',
    `cannot apply ${names}: aepkit is already running (${url}). ${advice}`,
  );
}

/**
 * Returns the page's address with a pairing code. Only a person at a terminal gets it, because
 * other output may be logged.
 */
async function createPairingUrl(data: string): Promise<string | undefined> {
  // Agents can have a terminal, too.
  const isForPerson = process.stderr.isTTY && findRunningAgent() === undefined;
  const owner = isForPerson ? await proveOwner(ownerTokenFile(data)) : undefined;
  return owner && (await pageAddress(owner).catch(() => undefined));
}

/** Returns what the caller types to run `aep` against the monitor in this data folder. */
async function commandPrefix(data: string, { main, sources }: MonitorProgram): Promise<string> {
  const { flags, env = {}, userConfig } = sources;
  const aep = await new Installation(main).commandName();
  // Another terminal doesn't know the flags, variables and settings file of this run.
  const usesDefaults =
    (flags?.data ?? env.AEP_DATA) === undefined && configPath(sources) === userConfig;
  return usesDefaults ? aep : `AEP_DATA=${quoteWord(resolve(data))} ${aep}`;
}
