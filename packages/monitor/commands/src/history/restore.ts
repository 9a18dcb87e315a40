import { dataCommand, loadHistory, ownData, reportOldFile } from '../history-file.js';
import { print, say } from '../terminal.js';

/** `aep restore`. */
export const restoreCommand = dataCommand('restore')
  .description('Replace the history with a backup. Run aep stop first.')
  .argument('<file>', 'File that aep backup wrote')
  .action(async (file, { data = ownData(), json }) => {
    const { restoreData } = await loadHistory();
    const replaced = restoreData(data, file);
    if (json === true) await print(JSON.stringify({ file, replaced: replaced ?? null }));
    say(`Restored the history from ${file}.`);
    if (replaced !== undefined) reportOldFile('replaced', replaced);
  });
