import { formatCount } from '@aepkit/utils';

import type { MonitorContext } from '../context.js';
import { dataCommand, getDataFolder, loadHistory, reportOldFile } from './history-file.js';

export function repairCommand(context: MonitorContext) {
  return dataCommand('repair')
    .description("Recover what's readable from a damaged history. Run aep collector stop first.")
    .action(async ({ data = getDataFolder(context), json }) => {
      const { rescueData } = await loadHistory();
      const { events, lost, damaged } = rescueData(data);
      if (json === true) {
        await context.print(JSON.stringify({ events, lost, damaged: damaged ?? null }));
      }
      context.say(`${formatCount(events, 'Event')} saved, ${formatCount(lost, 'Event')} lost.`);
      if (damaged !== undefined) reportOldFile(context, 'damaged', damaged);
      context.say("When you're ready, start the collector again.");
    });
}
