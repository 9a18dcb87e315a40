import { collectorSettings, flagHelp, flagUsage, loadSettings, relaySettings, type Setting, type Settings, type SettingSources } from '@aepkit/config';
import { settingsFile } from '@aepkit/config/folders';
import { Command, Option } from '@commander-js/extra-typings';

import { HOOK_PROGRAM, MAIN_PROGRAM } from '../hook-program.js';

interface Program {
  readonly name: string;
  readonly description: string;
  readonly example: string;
  readonly settings: Settings;
  readonly run: (sources: SettingSources) => Promise<number>;
}

/** `aep collector`, with a flag for each setting. */
export const collectorCommand = serverCommand({
  name: 'collector',
  description: 'Run the collector. It stores what your agents do, and serves the page.',
  example: 'aep collector --port 9000 --data ./history',
  settings: collectorSettings,
  async run(given) {
    const sources = { userConfig: settingsFile(), ...given };
    const [{ runCollector }, { upgradeService }] = await Promise.all([import('@aepkit/collector'), import('../service/service.js')]);
    await upgradeService(loadSettings(collectorSettings, sources).values.data);
    return await runCollector({ sources, hookCommand: HOOK_PROGRAM, main: MAIN_PROGRAM });
  },
});

/** `aep relay`, with a flag for each setting. */
export const relayCommand = serverCommand({
  name: 'relay',
  description: 'Run a relay. It passes the Events of collectors and other relays on, from memory.',
  example: 'aep relay --port 9000 --upstream http://127.0.0.1:8787',
  settings: relaySettings,
  run: async (sources) => (await import('@aepkit/relay')).runRelay(sources),
});

function serverCommand({ name, description, example, settings, run }: Program) {
  const keys = new Map<string, string>();
  const command = new Command(name)
    .description(description)
    .option('--config <file>', `Settings file (TOML). The variable AEP_CONFIG can name it, too${name === 'collector' ? ` (default: ${settingsFile()})` : ''}`)
    .addHelpText('after', `\nExample: ${example}\nEnvironment variables and limits: aep config reference`);
  for (const [key, setting] of Object.entries<Setting>(settings)) {
    if (setting.flag === false) continue;
    const option = new Option(flagUsage(key, setting), flagHelp(setting));
    // If a flag is repeated, its values are joined.
    if (setting.type === 'list') option.argParser((text: string, before: readonly string[] | undefined) => [...(before ?? []), ...text.split(',').map((item) => item.trim())]);
    keys.set(option.attributeName(), key);
    command.addOption(option);
  }
  return command.action(async ({ config, ...given }: { config?: string } & Record<string, unknown>) => {
    const flags = Object.fromEntries(Object.entries(given).map(([attribute, value]) => [keys.get(attribute) ?? attribute, value]));
    process.exitCode = await run({ flags, config, env: process.env });
  });
}
