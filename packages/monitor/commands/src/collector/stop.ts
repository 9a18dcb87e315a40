import { stopCollector } from '@aepkit/collector/running';
import { Command } from '@commander-js/extra-typings';

import { DATA_FLAG } from '../command.js';
import { userSettings } from '../installation.js';
import { say } from '../terminal.js';

/** `aep stop`. */
export const stopCommand = new Command('stop')
  .description('Stop the collector. Hook calls wait on disk until it runs again.')
  .option(...DATA_FLAG)
  .action(async ({ data }) => {
    const folder = data ?? userSettings().data;
    const wasRunning = await stopCollector(folder);
    say(wasRunning ? 'Stopped the collector.' : `nothing to do: no collector uses ${folder}`);
    if (data === undefined && userSettings().autostart) {
      say('Your agents will start it again. To change that, run: aep setup');
    }
  });
