// The two servers that `aep` can run. Importing this file loads all their plugins.
import { defineProgram, runCollector } from '@aepkit/collector';
import type { SettingSources } from '@aepkit/config';
import { consoleFolder } from '@aepkit/console';
import { collectSettings } from '@aepkit/endpoint';
import type { App, Servers } from '@aepkit/monitor-commands';
import { RELAY } from '@aepkit/relay';

/** The servers can share a settings file, so each ignores the settings of the other. */
export function defineServers({ main, hookProgram }: App, sources: SettingSources): Servers {
  const program = { sources, hookCommand: hookProgram, main };
  const collector = defineProgram(program);
  return {
    collector: { ...collector, sources: { ...sources, foreign: collectSettings(RELAY) } },
    // The user's settings file is for the collector. A relay reads a file only if you name one.
    relay: { ...RELAY, sources: { env: sources.env ?? {}, foreign: collectSettings(collector) } },
    runCollector: (withFlags, options) =>
      runCollector({ ...program, sources: withFlags }, { ...options, page: consoleFolder() }),
  };
}
