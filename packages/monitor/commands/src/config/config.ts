import { existsSync } from 'node:fs';

import { paint } from '@aepkit/commands';
import { endpointSettings, type Settings } from '@aepkit/config';
import { configPath, describeSettings, settingsList } from '@aepkit/config/internal';
import { checkConfiguration } from '@aepkit/endpoint';
import { resolvePlugins } from '@aepkit/endpoint/internal';
import { Argument, Command } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';
import { rejectCollectorSettings, rejectMonitorSettings } from '../servers/wrong-server.js';
import { testNotificationCommand } from './test-notification.js';

const introduction = (
  settingsFile: string,
): string => `Flags override environment variables, which override the settings file.
A relay or collector needs --config or AEP_CONFIG to read a settings file.
The monitor's settings file is
${settingsFile}

To see the effective settings, run: aep config check [relay|collector]`;

export function configCommand(context: MonitorContext) {
  const command = new Command('config').description(
    'List or check the settings, and test your notifications.',
  );

  command
    .command('list')
    .description(
      'Print every setting with its flag, environment variable, default and description.',
    )
    .action(async () => {
      const { monitor, collector, relay } = await context.servers();
      const { plugins } = await resolvePlugins(monitor);
      const pluginSections = plugins.map((plugin) => {
        const isMonitorOnly = monitor.plugins.includes(plugin) && !relay.plugins.includes(plugin);
        const heading = `Plugin ${plugin.name}${isMonitorOnly ? ', in the monitor only' : ''}`;
        return formatSection(heading, plugin.settings);
      });
      const sections = [
        introduction(context.settingsFile),
        formatSection('Every server', endpointSettings),
        formatSection('Collector', collector.store.settings),
        formatSection('Monitor history', monitor.store.settings),
        ...pluginSections,
        formatSection('Relay only', relay.store.settings),
      ];
      await context.print(sections.filter((section) => section !== undefined).join('\n\n'));
    });

  command
    .command('check')
    .description('Show the effective settings and where each comes from, or report invalid ones.')
    .addArgument(
      new Argument('[program]', 'The server whose settings to check')
        .choices(['relay', 'collector', 'monitor'])
        .default('monitor'),
    )
    .option('--config <file>', 'Settings file (TOML)')
    .action(async (program, { config }) => {
      const servers = await context.servers();
      const server = servers[program];
      const sources = { ...server.sources, config };
      if (program === 'monitor') rejectCollectorSettings(servers, sources);
      if (program === 'collector') rejectMonitorSettings(servers, sources);
      const configuration = await checkConfiguration({ ...server, sources });

      const file = configPath(sources);
      if (file !== undefined) {
        context.say(`settings file: ${file}${existsSync(file) ? '' : ' (does not exist)'}`);
      }
      for (const warning of configuration.warnings) context.say(`aep: warning: ${warning}`);
      await context.print(describeSettings(configuration.settings, configuration));
    });

  return command.addCommand(testNotificationCommand(context));
}

function formatSection(heading: string, settings: Settings | undefined): string | undefined {
  return settings === undefined ? undefined : `${paint.bold(heading)}\n${settingsList(settings)}`;
}
