import { DATA_FLAG } from '@aepkit/commands';
import { stopCollector } from '@aepkit/history/storage/running-collector';
import { Command } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';

export function stopCommand(context: MonitorContext) {
  return new Command('stop')
    .summary('Stop the monitor.')
    .description("Stop the monitor. Hook calls are queued on disk until it's back.")
    .option(...DATA_FLAG)
    .action(async ({ data }) => {
      const folder = data ?? context.settings().data;
      const wasRunning = await stopCollector(folder);
      context.say(
        wasRunning ? 'Stopped the monitor.' : `nothing to do: no monitor is using ${folder}`,
      );
      if (data === undefined && context.settings().autostart) {
        context.say('Your agents will start it again. To change that, run: aep setup');
      }
    });
}
