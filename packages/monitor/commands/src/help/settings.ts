import { settingsList, variableName } from '@aepkit/config/internal';
import { collectSettings } from '@aepkit/endpoint/internal';

import type { MonitorContext } from '../context.js';

const SERVERS = ['relay', 'collector', 'monitor'] as const;
type ServerName = (typeof SERVERS)[number];

const list = new Intl.ListFormat('en-GB');

/** Explains each setting under its key and its variable, once for each meaning that it has. */
export async function explainSettings(context: MonitorContext) {
  const servers = await context.servers();
  const uses = SERVERS.flatMap((server) =>
    Object.entries(collectSettings(servers[server])).map(([key, setting]) => ({
      server,
      words: [key, variableName(key, setting)],
      description: settingsList({ [key]: setting }),
    })),
  );

  return [...Map.groupBy(uses, (use) => use.description)].flatMap(([description, same]) => {
    const names = same.map(({ server }) => server);
    const lines = [`Setting of the ${list.format(names)}:`, description];
    const text = [...lines, ...describeFiles(names, context.settingsFile)].join('\n');
    return [...new Set(same.flatMap(({ words }) => words))].map((word) => ({ word, text }));
  });
}

function describeFiles(names: readonly ServerName[], monitorFile: string): string[] {
  const others = names.filter((name) => name !== 'monitor').join(' or ');
  return [
    ...(others === ''
      ? []
      : [`  A ${others} needs --config or AEP_CONFIG to read a settings file.`]),
    ...(names.includes('monitor') ? [`  The monitor's settings file is ${monitorFile}`] : []),
  ];
}
