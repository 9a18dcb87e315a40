import { findRunningAgent } from '@aepkit/agents/running-agent';
import { createServerCommand } from '@aepkit/commands/server';
import { dataSettings, loadSomeSettings, type SettingSources } from '@aepkit/config';
import { Service } from '@aepkit/installation/service';

import type { MonitorContext, Servers } from '../context.js';
import { upgradeService } from './collector-service.js';

/** `aep collector`. */
export function collectorCommand(context: MonitorContext, servers: Servers) {
  const command = createServerCommand(
    context,
    servers.collector,
    async (sources): Promise<number> => {
      await upgrade(context, sources);
      return await servers.runCollector(sources, { open: command.getOptionValue('open') });
    },
  )
    .description('Run the collector. It stores what your agents do, and serves the page.')
    .option('--open', 'Open the page in your browser. `aep` without a command does this, too')
    .addHelpText('after', 'Example: aep collector --port 9000 --data ./history')
    .hook('preAction', () => new Service().adaptProcess());
  return command;
}

async function upgrade(context: MonitorContext, sources: SettingSources): Promise<void> {
  // Hooks run the lasting copy, and an agent must not change them.
  if (findRunningAgent() === undefined) {
    await context.installation
      .renew()
      .catch((error: unknown) => context.say(`warning: ${(error as Error).message}`));
  }
  // If a service runs an outdated collector, restart the service first. `runCollector` then finds
  // the new collector, and reports that it is already running.
  await upgradeService(context, loadSomeSettings(dataSettings, sources).values.data);
}
