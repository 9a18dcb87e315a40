import { STARTED_BY_AEPKIT } from '@aepkit/agents/hook-client/protocol';
import { Service } from '@aepkit/agents/installation/service';
import { findRunningAgent } from '@aepkit/agents/running-agent';
import { addSubcommands } from '@aepkit/commands';
import { createServerCommand } from '@aepkit/commands/server';
import type { SettingSources } from '@aepkit/config';
import { dataSettings, loadSomeSettings } from '@aepkit/config/internal';
import { errorMessage } from '@aepkit/utils';

import type { MonitorContext, Servers } from '../context.js';
import { autostartCommand } from './autostart.js';
import { chooseCollector, hasStore } from './choose.js';
import { upgradeService } from './collector-service.js';
import { collectorStatusCommand, flushCommand } from './spool.js';
import { startCommand } from './start.js';
import { stopCommand } from './stop.js';

const COMMON_FLAGS = {
  data: ['folder', 'Folder for the history and the tokens'],
  store: ['place', 'Keep Events in this folder or database, without a page'],
} as const;

/** Hooks and services run `aep collector` without a subcommand, which defaults to `run`. */
export function collectorCommand(context: MonitorContext, servers: Servers) {
  const command = runCommand(context, servers).description(
    'Store Events and, unless you pass --store, monitor your coding agents.',
  );
  addSubcommands(command, [
    runCommand(context, servers)
      .name('run')
      .description('Run the collector in the foreground (the default).'),
    startCommand(context),
    stopCommand(context),
    collectorStatusCommand(context),
    autostartCommand(context),
    flushCommand(context),
  ]);
  return command;
}

function runCommand(context: MonitorContext, servers: Servers) {
  const command = createServerCommand(
    context,
    [servers.monitor, servers.collector],
    COMMON_FLAGS,
    async (sources): Promise<number> => {
      new Service().adaptProcess();
      if (!hasStore(sources)) await upgrade(context, sources);
      const open = command.getOptionValue('open') === true;
      // A hook that starts a collector wants one that takes its calls.
      const needsMonitor = open || process.argv0 === STARTED_BY_AEPKIT;
      return await servers.runCollector(sources, { open, needsMonitor });
    },
    (sources) => chooseCollector(servers, sources),
  )
    .option('--open', 'Open the page in your browser')
    .addHelpText('after', 'Example: aep collector --port 9000 --store ./events');
  return command;
}

async function upgrade(context: MonitorContext, sources: SettingSources): Promise<void> {
  // Hooks and the service run the installed copy, and an agent must not change them.
  if (findRunningAgent() !== undefined) return;
  await context.installation
    .renew()
    .catch((error: unknown) => context.say(`warning: ${errorMessage(error)}`));
  // If the service is running an outdated collector, restart it first. `runCollector` then finds
  // the new one and reports that it's already running.
  await upgradeService(context, loadSomeSettings(dataSettings, sources).values.data);
}
