import { Command } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';
import { deleteCommand, pruneCommand } from './delete.js';
import { exportCommand } from './export.js';
import { importCommand } from './import.js';
import { backupCommand, repairCommand, restoreCommand } from './maintenance.js';

export function historyCommand(context: MonitorContext) {
  return new Command('history')
    .description('Import, export, delete, back up or repair stored sessions.')
    .addCommand(importCommand(context))
    .addCommand(exportCommand(context))
    .addCommand(deleteCommand(context))
    .addCommand(pruneCommand(context))
    .addCommand(backupCommand(context))
    .addCommand(restoreCommand(context))
    .addCommand(repairCommand(context));
}
