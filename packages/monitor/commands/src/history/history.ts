import { Command } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';
import { backupCommand } from './backup.js';
import { deleteCommand } from './delete.js';
import { exportCommand } from './export.js';
import { importCommand } from './import.js';
import { pruneCommand } from './prune.js';
import { repairCommand } from './repair.js';
import { restoreCommand } from './restore.js';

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
