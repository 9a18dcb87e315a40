import { variableName } from '@aepkit/config';
import { collectSettings } from '@aepkit/endpoint';
import type { ServiceStatus } from '@aepkit/installation/service';
import { Command } from '@commander-js/extra-typings';

import {
  installService,
  serviceEnvironment,
  serviceStatus,
  uninstallService,
} from '../collector-service.js';
import { EXIT } from '../command.js';
import { SETTINGS_FILE, userSettings, variable } from '../installation.js';
import { SERVERS } from '../servers.js';
import { escapeText, print, say } from '../terminal.js';

/** `aep service`. */
export const serviceCommand = new Command('service')
  .description('Start aepkit when you log in.')
  .addHelpText('after', '\nExample: aep service install');

serviceCommand
  .command('install')
  .description(
    'Run the collector in the background: now, at each login, and again after a crash. If it runs already, it restarts.',
  )
  .action(async () => {
    await installService(userSettings().data);
    await show(await serviceStatus());
    say('To open the page, run: aep console');
    const passed = await serviceEnvironment();
    const ignored = Object.entries(collectSettings(SERVERS.collector))
      .map(([key, setting]) => variableName(key, setting))
      .filter((name) => variable(name) !== undefined && !(name in passed));
    if (ignored.length > 0) {
      say(
        `warning: the service does not get ${ignored.join(', ')} from this shell. Put these settings into ${SETTINGS_FILE}, and run this command again`,
      );
    }
  });

serviceCommand
  .command('uninstall')
  .description('Stop the service and remove it. Hooks and history stay.')
  .action(async () => {
    const wasInstalled = await uninstallService(userSettings().data);
    say(
      wasInstalled
        ? 'Removed the service. aepkit no longer starts when you log in.'
        : 'nothing to do: the service is not installed',
    );
  });

serviceCommand
  .command('status')
  .description(
    'Show whether the service runs, and where its log is. If it does not run, the exit code is 1.',
  )
  .option('--json', 'Print one JSON object')
  .action(async ({ json }) => {
    const status = await serviceStatus();
    await (json === true ? print(JSON.stringify(status)) : show(status));
    if (!status.running) process.exitCode = EXIT.failure;
  });

async function show({ installed, running, current, file, log }: ServiceStatus): Promise<void> {
  if (!installed) {
    return print(
      'The service is not installed. To start aepkit when you log in, run: aep service install',
    );
  }
  await print(
    running
      ? 'The service runs, and starts when you log in.'
      : 'The service is installed, but does not run. To start it, run: aep service install',
  );
  await print(escapeText(`  file  ${file}`));
  await print(escapeText(`  log   ${log}`));
  if (!current) {
    await print('It belongs to another copy of aepkit. To use this one, run: aep service install');
  }
}
