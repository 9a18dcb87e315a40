import { escapeText, EXIT } from '@aepkit/commands';
import { variableName } from '@aepkit/config';
import { collectSettings } from '@aepkit/endpoint';
import type { ServiceStatus } from '@aepkit/installation/service';
import { Command } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';
import {
  installService,
  serviceEnvironment,
  serviceStatus,
  uninstallService,
} from './collector-service.js';

/** `aep service`. */
export function serviceCommand(context: MonitorContext) {
  const command = new Command('service')
    .description('Start aepkit when you log in.')
    .addHelpText('after', '\nExample: aep service install');

  command
    .command('install')
    .description(
      'Run the collector in the background: now, at each login, and again after a crash. If it runs already, it restarts.',
    )
    .action(async () => {
      await installService(context, context.settings().data);
      await show(context, await serviceStatus());
      context.say('To open the page, run: aep console');
      const passed = await serviceEnvironment();
      const ignored = Object.entries(collectSettings((await context.servers()).collector))
        .map(([key, setting]) => variableName(key, setting))
        .filter((name) => context.variable(name) !== undefined && !(name in passed));
      if (ignored.length > 0) {
        context.say(
          `warning: the service does not get ${ignored.join(', ')} from this shell. Put these settings into ${context.settingsFile}, and run this command again`,
        );
      }
    });

  command
    .command('uninstall')
    .description('Stop the service and remove it. Hooks and history stay.')
    .action(async () => {
      const wasInstalled = await uninstallService(context.settings().data);
      context.say(
        wasInstalled
          ? 'Removed the service. aepkit no longer starts when you log in.'
          : 'nothing to do: the service is not installed',
      );
    });

  command
    .command('status')
    .description(
      'Show whether the service runs, and where its log is. If it does not run, the exit code is 1.',
    )
    .option('--json', 'Print one JSON object')
    .action(async ({ json }) => {
      const status = await serviceStatus();
      await (json === true ? context.print(JSON.stringify(status)) : show(context, status));
      if (!status.running) context.exitCode = EXIT.failure;
    });
  return command;
}

async function show(
  context: MonitorContext,
  { installed, running, current, file, log }: ServiceStatus,
): Promise<void> {
  if (!installed) {
    return context.print(
      'The service is not installed. To start aepkit when you log in, run: aep service install',
    );
  }
  await context.print(
    running
      ? 'The service runs, and starts when you log in.'
      : 'The service is installed, but does not run. To start it, run: aep service install',
  );
  await context.print(escapeText(`  file  ${file}`));
  await context.print(escapeText(`  log   ${log}`));
  if (!current) {
    await context.print(
      'It belongs to another copy of aepkit. To use this one, run: aep service install',
    );
  }
}
