import type { MonitorContext } from '../context.js';
import { dataCommand, getDataFolder, loadHistory } from './history-file.js';

export function backupCommand(context: MonitorContext) {
  return dataCommand('backup')
    .description('Copy the history to a file. Safe to use while the collector is running.')
    .argument('<file>', 'The file to create')
    .addHelpText('after', '\nExample: aep history backup ~/aepkit-backup.sqlite')
    .action(async (file, { data = getDataFolder(context), json }) => {
      const { backupData } = await loadHistory();
      await backupData(data, file);
      if (json === true) await context.print(JSON.stringify({ file }));
      const readers =
        process.platform === 'win32'
          ? 'Anyone who can read its folder can read that file'
          : 'Only you can read that file';
      context.say(`Copied the history to ${file}. ${readers}.`);
    });
}
