import { Service } from '@aepkit/agents/installation/service';
import { findRunningAgent } from '@aepkit/agents/running-agent';
import { addSubcommands } from '@aepkit/commands';
import { createServerCommand } from '@aepkit/commands/server';
import type { SettingSources } from '@aepkit/config';
import { dataSettings, loadSomeSettings } from '@aepkit/config/internal';
import { errorMessage } from '@aepkit/utils';

import type { MonitorContext, Servers } from '../context.js';
import { autostartCommand } from './autostart.js';
import { upgradeService } from './monitor-service.js';
import { flushCommand, monitorStatusCommand } from './spool.js';
import { startCommand } from './start.js';
import { stopCommand } from './stop.js';
import { rejectCollectorSettings } from './wrong-server.js';

const COMMON_FLAGS = {
  data: ['folder', 'Folder for the history and the tokens'],
  upstream: ['urls', 'Collectors and relays whose Events to show'],
} as const;

/** Hooks and services run `aep monitor` without a subcommand, which defaults to `run`. */
export function monitorCommand(context: MonitorContext, servers: Servers) {
  const command = runCommand(context, servers).description(
    'Run the monitor: a collector with a page, which also watches your coding agents.',
  );
  addSubcommands(command, [
    runCommand(context, servers)
      .name('run')
      .description('Run the monitor in the foreground (the default).'),
    startCommand(context),
    stopCommand(context),
    monitorStatusCommand(context),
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
      rejectCollectorSettings(servers, sources);
      await upgrade(context, sources);
      const open = command.getOptionValue('open') === true;
      return await servers.runMonitor(sources, { open });
    },
  )
    .option('--open', 'Open the page in your browser')
    .addHelpText(
      'after',
      'Example: aep monitor --port 9000 --data ./page --upstream http://127.0.0.1:8787',
    );
  return command;
}

async function upgrade(context: MonitorContext, sources: SettingSources): Promise<void> {
  // Hooks and the service run the installed copy, and an agent must not change them.
  if (findRunningAgent() !== undefined) return;
  await context.installation
    .renew()
    .catch((error: unknown) => context.say(`warning: ${errorMessage(error)}`));
  // If the service is running an outdated monitor, restart it first. `runMonitor` then finds
  // the new one and reports that it's already running.
  await upgradeService(context, loadSomeSettings(dataSettings, sources).values.data);
}
