import { existsSync } from 'node:fs';

import {
  configPath,
  describeSettings,
  endpointSettings,
  type Settings,
  settingsTable,
} from '@aepkit/config';
import { addUserPlugins, checkEndpoint } from '@aepkit/endpoint';
import { Argument, Command } from '@commander-js/extra-typings';

import { SETTINGS_FILE } from '../installation.js';
import { SERVERS } from '../servers.js';
import { print, say } from '../terminal.js';

const INTRODUCTION = `# Settings

A flag beats an environment variable, which beats a line in your settings file:
${SETTINGS_FILE}

To see the settings in force, run: aep config check`;

/** `aep config`. */
export const configCommand = new Command('config').description(
  'Check or list the settings of the collector and the relay.',
);

configCommand
  .command('check')
  .description('Show the settings in force and where each comes from, or report invalid ones.')
  .addArgument(
    new Argument('[program]', 'Program that has the settings')
      .choices(['collector', 'relay'])
      .default('collector'),
  )
  .option('--config <file>', 'Settings file (TOML)')
  .action(async (program, { config }) => {
    const sources = { ...SERVERS[program].sources, config };
    const configuration = await checkEndpoint({ ...SERVERS[program], sources });

    const file = configPath(sources);
    if (file !== undefined) {
      say(`settings file: ${file}${existsSync(file) ? '' : ' (does not exist)'}`);
    }
    for (const warning of configuration.warnings) say(`aep: warning: ${warning}`);
    await print(describeSettings(configuration.settings, configuration));
  });

configCommand
  .command('reference')
  .description('Print all settings with flag, environment variable, default and meaning.')
  .action(async () => {
    const collector = await addUserPlugins(SERVERS.collector);
    const { relay } = SERVERS;
    const pluginSections = collector.plugins.map(({ name, settings }) => {
      const isShared = relay.plugins.some((plugin) => plugin.name === name);
      return formatSection(`Plugin ${name}${isShared ? ', also in the relay' : ''}`, settings);
    });
    const sections = [
      INTRODUCTION,
      formatSection('Collector and relay', endpointSettings),
      formatSection('History of the collector', collector.store.settings),
      ...pluginSections,
      formatSection('Relay only', relay.store.settings),
    ];
    await print(sections.filter((section) => section !== undefined).join('\n\n'));
  });

function formatSection(heading: string, settings: Settings | undefined): string | undefined {
  return settings === undefined ? undefined : `## ${heading}\n\n${settingsTable(settings)}`;
}
