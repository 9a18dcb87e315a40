import type { MonitorContext } from '../context.js';
import { dataCommand, getDataFolder, loadHistory, reportOldFile } from './history-file.js';

export function restoreCommand(context: MonitorContext) {
  return dataCommand('restore')
    .description('Replace the history with a backup. Run aep collector stop first.')
    .argument('<file>', 'A file written by aep history backup')
    .action(async (file, { data = getDataFolder(context), json }) => {
      const { restoreData } = await loadHistory();
      const replaced = restoreData(data, file);
      if (json === true) await context.print(JSON.stringify({ file, replaced: replaced ?? null }));
      context.say(`Restored the history from ${file}.`);
      if (replaced !== undefined) reportOldFile(context, 'replaced', replaced);
    });
}
