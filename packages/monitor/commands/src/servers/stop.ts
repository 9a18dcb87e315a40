import { CliError, DATA_FLAG } from '@aepkit/commands';
import { findRunningServer, stopServer } from '@aepkit/history/storage/running-server';
import { Command } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';

export function stopCommand(context: MonitorContext) {
  return new Command('stop')
    .summary('Stop the monitor.')
    .description("Stop the monitor. Hook calls are queued on disk until it's back.")
    .option(...DATA_FLAG)
    .action(async ({ data }) => {
      const folder = data ?? context.settings().data;
      const running = await findRunningServer(folder);
      if (running?.isCollector === true) {
        throw new CliError(
          `a collector is using ${folder}, not the monitor. To stop it, press Ctrl-C in its terminal, or send SIGTERM to process ${running.pid}`,
        );
      }
      const wasRunning = await stopServer(folder);
      context.say(
        wasRunning ? 'Stopped the monitor.' : `nothing to do: no monitor is using ${folder}`,
      );
      if (data === undefined && context.settings().autostart) {
        context.say('Your agents will start it again. To change that, run: aep setup');
      }
    });
}
