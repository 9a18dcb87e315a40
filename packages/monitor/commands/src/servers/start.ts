import { launchMonitor, monitorLog } from '@aepkit/agents/hook-client';
import { installPaths } from '@aepkit/agents/installation';
import { AGENT_VARIABLES } from '@aepkit/agents/running-agent';
import { CliError } from '@aepkit/commands';
import { findRunningServer, waitForServer } from '@aepkit/history/storage/running-server';
import { Command } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';
import { requireMonitor } from './wrong-server.js';

export function startCommand(context: MonitorContext) {
  return new Command('start')
    .description('Start the monitor in the background.')
    .action(async () => {
      await requireMonitor(context);
      const { data } = context.settings();
      if ((await findRunningServer(data)) !== undefined) {
        context.say('nothing to do: the monitor is already running');
        return;
      }
      await startInBackground(context, data);
      context.say('Started the monitor. To open the page, run: aep open');
    });
}

/** Starts the installed copy of the monitor, and waits until it's up. */
export async function startInBackground(context: MonitorContext, data: string): Promise<void> {
  // Editors set these variables in people's terminals too. In a background process, they would make
  // the monitor look as if an agent had started it.
  const env = Object.entries(context.env).filter(([name]) => !AGENT_VARIABLES.includes(name));
  await context.installation.installCopy();
  const { node, main } = installPaths();
  await launchMonitor([node, main, 'monitor'], Object.fromEntries(env));
  if (!(await waitForServer(data))) {
    throw new CliError(`the monitor didn't start. See its log: ${monitorLog()}`);
  }
}
