import { stopCollector } from '@aepkit/collector/running';
import {
  collectorSettings,
  flagHelp,
  flagUsage,
  loadSettings,
  relaySettings,
  type Setting,
  type Settings,
  type SettingSources,
} from '@aepkit/config';
import { settingsFile } from '@aepkit/config/folders';
import { Command, Option } from '@commander-js/extra-typings';

import { upgradeService } from '../collector-service.js';
import { DATA_FLAG } from '../command.js';
import { HOOK_PROGRAM, MAIN_PROGRAM, userSettings } from '../installation.js';
import { say } from '../terminal.js';

/** `aep collector`. */
export const collectorCommand = serverCommand('collector', collectorSettings, startCollector)
  .description('Run the collector. It stores what your agents do, and serves the page.')
  .addHelpText('after', 'Example: aep collector --port 9000 --data ./history');

/** `aep stop`. */
export const stopCommand = new Command('stop')
  .description('Stop the collector. Hook calls wait on disk until it runs again.')
  .option(...DATA_FLAG)
  .action(async ({ data }) => {
    const folder = data ?? userSettings().data;
    say(
      (await stopCollector(folder))
        ? 'Stopped the collector.'
        : `nothing to do: no collector uses ${folder}`,
    );
    if (data === undefined && userSettings().autostart) {
      say('Your agents will start it again. To change that, run: aep setup');
    }
  });

/** `aep relay`. */
export const relayCommand = serverCommand('relay', relaySettings, async (sources) =>
  (await import('@aepkit/relay')).runRelay(sources),
)
  .description('Run a relay. It passes the Events of collectors and other relays on, from memory.')
  .addHelpText('after', 'Example: aep relay --port 9000 --upstream http://127.0.0.1:8787');

async function startCollector(given: SettingSources): Promise<number> {
  const sources = { userConfig: settingsFile(), ...given };
  // If a service runs an outdated collector, restart the service first. `runCollector` then finds
  // the new collector, and reports that it is already running.
  await upgradeService(loadSettings(collectorSettings, sources).values.data);
  const { runCollector } = await import('@aepkit/collector');
  return await runCollector({ sources, hookCommand: HOOK_PROGRAM, main: MAIN_PROGRAM });
}

/** Creates a command with a flag for each setting. `run` returns the exit code. */
function serverCommand(
  name: string,
  settings: Settings,
  run: (sources: SettingSources) => Promise<number>,
) {
  /** Key of each setting, by the name that commander gives its flag: `maxBatch` for `max-batch`. */
  const keys = new Map<string, string>();
  const command = new Command(name)
    .option(
      '--config <file>',
      `Settings file (TOML). The variable AEP_CONFIG can name it, too${name === 'collector' ? ` (default: ${settingsFile()})` : ''}`,
    )
    .addHelpText('after', '\nEnvironment variables and limits: aep config reference');
  for (const [key, setting] of Object.entries<Setting>(settings)) {
    if (setting.flag === false) continue;
    const option = new Option(flagUsage(key, setting), flagHelp(setting));
    // If a flag is repeated, its values are joined.
    if (Array.isArray(setting.default)) {
      option.argParser((text: string, before: readonly string[] | undefined) => [
        ...(before ?? []),
        ...text.split(',').map((item) => item.trim()),
      ]);
    }
    keys.set(option.attributeName(), key);
    command.addOption(option);
  }
  return command.action(
    async ({ config, ...given }: { config?: string } & Record<string, unknown>) => {
      const flags = Object.fromEntries(
        Object.entries(given).map(([attribute, value]) => [
          keys.get(attribute) ?? attribute,
          value,
        ]),
      );
      process.exitCode = await run({ flags, config, env: process.env });
    },
  );
}
