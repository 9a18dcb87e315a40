import { dataCommand, loadHistory, ownData } from '../history-file.js';
import { print, say } from '../terminal.js';

/** `aep backup`. */
export const backupCommand = dataCommand('backup')
  .description('Copy the history to a file. The collector can run meanwhile.')
  .argument('<file>', 'New file')
  .addHelpText('after', '\nExample: aep backup ~/aepkit-backup.sqlite')
  .action(async (file, { data = ownData(), json }) => {
    const { backupData } = await loadHistory();
    await backupData(data, file);
    if (json === true) await print(JSON.stringify({ file }));
    const readers =
      process.platform === 'win32'
        ? 'Everyone who can read its folder can read that file'
        : 'Only you can read that file';
    say(`Copied the history to ${file}. ${readers}.`);
  });
