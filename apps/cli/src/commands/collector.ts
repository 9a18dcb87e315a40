import { runCollector } from '@aepkit/collector';
import { dataSettings, loadSomeSettings, type SettingSources } from '@aepkit/config';

import { upgradeService } from '../collector-service.js';
import { HOOK_PROGRAM, MAIN_PROGRAM } from '../installation.js';
import { createServerCommand } from '../server-command.js';
import { SERVERS } from '../servers.js';

/** `aep collector`. */
export const collectorCommand = createServerCommand(SERVERS.collector, run)
  .description('Run the collector. It stores what your agents do, and serves the page.')
  .addHelpText('after', 'Example: aep collector --port 9000 --data ./history');

async function run(sources: SettingSources): Promise<number> {
  // If a service runs an outdated collector, restart the service first. `runCollector` then finds
  // the new collector, and reports that it is already running.
  await upgradeService(loadSomeSettings(dataSettings, sources).values.data);
  return await runCollector({ sources, hookCommand: HOOK_PROGRAM, main: MAIN_PROGRAM });
}
