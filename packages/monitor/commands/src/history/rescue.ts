import { formatCount } from '@aepkit/activity';

import { dataCommand, loadHistory, ownData, reportOldFile } from '../history-file.js';
import { print, say } from '../terminal.js';

/** `aep rescue`. */
export const rescueCommand = dataCommand('rescue')
  .description('Save the readable part of a damaged history. Run aep stop first.')
  .action(async ({ data = ownData(), json }) => {
    const { rescueData } = await loadHistory();
    const { events, lost, damaged } = rescueData(data);
    if (json === true) await print(JSON.stringify({ events, lost, damaged: damaged ?? null }));
    say(`${formatCount(events, 'Event')} saved, ${formatCount(lost, 'Event')} lost.`);
    if (damaged !== undefined) reportOldFile('damaged', damaged);
    say('When you are ready, start the collector again.');
  });
