import { existsSync } from 'node:fs';

import { checkNotifySettings } from '@aepkit/collector/notify-settings';
import {
  collectorSettings,
  configPath,
  describeSettings,
  loadSettings,
  relaySettings,
  type Settings,
  settingsReference,
} from '@aepkit/config';
import { settingsFile } from '@aepkit/config/folders';
import { Argument, Command } from '@commander-js/extra-typings';

import { print, say } from '../terminal.js';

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
    const settings: Settings = program === 'collector' ? collectorSettings : relaySettings;
    // The settings file of the user is for the collector. A relay reads a file only if you name
    // one.
    const sources = {
      config,
      userConfig: program === 'collector' ? settingsFile() : undefined,
      env: process.env,
    };
    const resolved = loadSettings(settings, sources);
    // Loaded again only for the types: `resolved` can be of either program.
    if (program === 'collector') {
      checkNotifySettings(loadSettings(collectorSettings, sources).values);
    }
    const file = configPath(sources);
    if (file !== undefined) {
      say(`settings file: ${file}${existsSync(file) ? '' : ' (does not exist)'}`);
    }
    for (const warning of resolved.warnings) say(`aep: warning: ${warning}`);
    await print(describeSettings(settings, resolved));
  });

configCommand
  .command('reference')
  .description('Print all settings with flag, environment variable, default and meaning.')
  .action(() => print(settingsReference()));
