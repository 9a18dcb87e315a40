import { createServerCommand, DEPLOYMENT_FLAGS } from '@aepkit/commands/server';

import type { MonitorContext, Servers } from '../context.js';
import { checkUnreadSettings, rejectMonitorSettings } from './wrong-server.js';

const COMMON_FLAGS = {
  ...DEPLOYMENT_FLAGS,
  data: ['folder', 'Folder for the tokens and, by default, the Events'],
  store: ['place', 'Keep Events in this folder or database instead'],
  'store-mb': ['n', 'Keep only the newest N MB (folders; default: no limit)'],
  'store-days': ['n', 'Keep only the last N days (default: no limit)'],
} as const;

export function collectorCommand(context: MonitorContext, servers: Servers) {
  return createServerCommand(
    context,
    [servers.collector, servers.monitor],
    COMMON_FLAGS,
    async (sources): Promise<number> => {
      rejectMonitorSettings(servers, sources);
      checkUnreadSettings(context, servers.collector, sources);
      return await servers.runCollector(sources);
    },
  )
    .description('Run a collector. It stores Events in files or a database, and streams them.')
    .addHelpText('after', 'For a page, run: aep monitor --port 0 --data ./page --upstream URL')
    .addHelpText('after', 'Example: aep collector --port 9000 --data ./aep');
}
