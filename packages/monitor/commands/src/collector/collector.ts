import { Service } from '@aepkit/agents/installation/service';
import { findRunningAgent } from '@aepkit/agents/running-agent';
import { addSubcommands } from '@aepkit/commands';
import { createServerCommand } from '@aepkit/commands/server';
import { dataSettings, loadSomeSettings, type SettingSources } from '@aepkit/config';
import { errorMessage } from '@aepkit/utils';

import type { MonitorContext, Servers } from '../context.js';
import { autostartCommand } from './autostart.js';
import { upgradeService } from './collector-service.js';
import { collectorStatusCommand, flushCommand } from './spool.js';
import { startCommand } from './start.js';
import { stopCommand } from './stop.js';

const COMMON_FLAGS = {
  data: ['folder', 'Folder for the history'],
  'log-level': ['level', 'silent, error, warn, info or debug'],
} as const;

/** Hooks and services run `aep collector` without a subcommand, which defaults to `run`. */
export function collectorCommand(context: MonitorContext, servers: Servers) {
  const command = runCommand(context, servers).description(
    'Run the collector, which stores what your agents do and serves the page.',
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
    servers.collector,
    COMMON_FLAGS,
    async (sources): Promise<number> => {
      new Service().adaptProcess();
      await upgrade(context, sources);
      return await servers.runCollector(sources, { open: command.getOptionValue('open') });
    },
  )
    .option('--open', 'Open the page in your browser')
    .addHelpText('after', 'Example: aep collector run --port 9000 --data ./history');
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
