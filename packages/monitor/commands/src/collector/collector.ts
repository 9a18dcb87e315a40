import { findRunningAgent } from '@aepkit/agents/running-agent';
import { runCollector } from '@aepkit/collector';
import { dataSettings, loadSomeSettings, type SettingSources } from '@aepkit/config';
import { consoleFolder } from '@aepkit/console';
import { Service } from '@aepkit/installation/service';

import { upgradeService } from '../collector-service.js';
import { HOOK_PROGRAM, installation, MAIN_PROGRAM } from '../installation.js';
import { createServerCommand } from '../server-command.js';
import { SERVERS } from '../servers.js';
import { say } from '../terminal.js';

/** `aep collector`. */
export const collectorCommand = createServerCommand(SERVERS.collector, run)
  .description('Run the collector. It stores what your agents do, and serves the page.')
  .option('--open', 'Open the page in your browser. `aep` without a command does this, too')
  .addHelpText('after', 'Example: aep collector --port 9000 --data ./history')
  .hook('preAction', () => new Service().adaptProcess());

async function run(sources: SettingSources): Promise<number> {
  // Hooks run the lasting copy, and an agent must not change them.
  if (findRunningAgent() === undefined) {
    await installation
      .renew()
      .catch((error: unknown) => say(`warning: ${(error as Error).message}`));
  }
  // If a service runs an outdated collector, restart the service first. `runCollector` then finds
  // the new collector, and reports that it is already running.
  await upgradeService(loadSomeSettings(dataSettings, sources).values.data);
  const program = { sources, hookCommand: HOOK_PROGRAM, main: MAIN_PROGRAM };
  return await runCollector(program, { open: collectorCommand.opts().open, page: consoleFolder() });
}
