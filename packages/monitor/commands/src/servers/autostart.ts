import { agentFolderVariables } from '@aepkit/agents/hook-client';
import { selectVariables, Service, type ServiceStatus } from '@aepkit/agents/installation/service';
import { addSubcommands, escapeText, EXIT } from '@aepkit/commands';
import { variableName } from '@aepkit/config/internal';
import { collectSettings } from '@aepkit/endpoint/internal';
import { Command } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';
import { installService, uninstallService } from './monitor-service.js';
import { requireMonitor } from './wrong-server.js';

export function autostartCommand(context: MonitorContext) {
  const command = new Command('autostart')
    .summary('Start the monitor when you log in.')
    .description('Show whether the monitor starts when you log in, or turn that on or off.')
    .option('--json', 'Print one JSON object')
    .addHelpText(
      'after',
      "\nWithout on or off, the exit code is 1 if the service isn't running.\n\nExample: aep monitor autostart on",
    )
    .action(async ({ json }) => {
      const status = await new Service().status();
      await (json === true ? context.print(JSON.stringify(status)) : printStatus(context, status));
      if (!status.running) context.exitCode = EXIT.failure;
    });
  addSubcommands(command, [onCommand(context), offCommand(context)]);
  return command;
}

function onCommand(context: MonitorContext) {
  return new Command('on')
    .description(
      "Install a service that starts the monitor now, at every login and after a crash. Restarts it if it's already running.",
    )
    .action(async () => {
      await requireMonitor(context);
      await installService(context, context.settings().data);
      await printStatus(context, await new Service().status());
      context.say('To open the page, run: aep open');
      const serviceVariables = selectVariables(await agentFolderVariables());
      const ignoredVariables = Object.entries(collectSettings((await context.servers()).monitor))
        .map(([key, setting]) => variableName(key, setting))
        .filter((name) => context.getEnv(name) !== undefined && !(name in serviceVariables));
      if (ignoredVariables.length > 0) {
        context.say(
          `warning: the service won't inherit ${ignoredVariables.join(', ')} from this shell. Add these settings to ${context.settingsFile} and run this command again`,
        );
      }
    });
}

function offCommand(context: MonitorContext) {
  return new Command('off')
    .description('Stop and remove the service. Your hooks and history are kept.')
    .action(async () => {
      const wasInstalled = await uninstallService(context.settings().data);
      context.say(
        wasInstalled
          ? 'Removed the service. aepkit no longer starts when you log in.'
          : "nothing to do: the service isn't installed",
      );
    });
}

async function printStatus(
  context: MonitorContext,
  { installed, running, current, file, log }: ServiceStatus,
): Promise<void> {
  const advise = (text: string) =>
    context.print(context.advise(`${text}, run: aep monitor autostart on`));
  if (!installed) return advise("The service isn't installed. To start aepkit when you log in");

  if (running) await context.print('The service is running, and starts when you log in.');
  else await advise("The service is installed but isn't running. To start it");
  await context.print([`  file  ${file}`, `  log   ${log}`].map(escapeText));
  if (!current) await advise('It belongs to another copy of aepkit. To use this one');
}
