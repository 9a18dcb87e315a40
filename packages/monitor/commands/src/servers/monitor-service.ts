// Runs the user's monitor as a service, replacing any other server on its data folder.
import { hookFolder } from '@aepkit/agents/folders';
import { agentFolderVariables } from '@aepkit/agents/hook-client';
import { writeHookFolder } from '@aepkit/agents/hooks';
import { isServiceProcess, Service } from '@aepkit/agents/installation/service';
import { CliError } from '@aepkit/commands';
import {
  findRunningServer,
  stopServer,
  waitForServer,
} from '@aepkit/history/storage/running-server';

import type { MonitorContext } from '../context.js';

/** Installs or updates the service, and waits for its monitor to start. */
export async function installService(context: MonitorContext, data: string): Promise<void> {
  await new Service().install(context.installation, await agentFolderVariables());
  await restartService(context, data);
}

/**
 * Restarts the service if its monitor is outdated. Otherwise, running `aep monitor` in a
 * terminal would replace it with a monitor that dies with that terminal.
 */
export async function upgradeService(context: MonitorContext, data: string): Promise<void> {
  if (isServiceProcess()) return;
  const { running, current } = await new Service().status();
  if (!running || !current) return;
  const monitor = await findRunningServer(data, context.app.hookProgram);
  if (monitor?.isOutdated === true) await restartService(context, data);
}

/** Stops and removes the service. Returns whether it was installed. */
export async function uninstallService(data: string): Promise<boolean> {
  const service = new Service();
  // Windows would kill the monitor along with its service, so shut it down gracefully first.
  if ((await service.status()).running) await stopServer(data);
  return await service.remove();
}

async function restartService(context: MonitorContext, data: string): Promise<void> {
  const service = new Service();
  await writeHookFolder(hookFolder(data), context.app.hookProgram);
  await stopServer(data);
  await service.disable();
  await service.enable();
  if (!(await waitForServer(data))) {
    throw new CliError(
      `the service is installed, but the monitor didn't start. See its log: ${service.log}`,
    );
  }
}
