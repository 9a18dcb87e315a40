// Runs this user's collector as a service, in place of any other on the data folder.
import { writeHookFolder } from '@aepkit/agents/hooks';
import { CliError } from '@aepkit/commands';
import { hookFolder } from '@aepkit/config/folders';
import { agentFolderVariables } from '@aepkit/hook-client';
import { isServiceProcess, Service } from '@aepkit/installation/service';
import { findCollector, stopCollector, waitForCollector } from '@aepkit/storage/running-collector';

import type { MonitorContext } from '../context.js';

/**
 * Installs the service or renews it, and waits for its collector. It replaces a collector that runs
 * on the data folder. Throws CliError, ServiceError and InstallationError.
 */
export async function installService(context: MonitorContext, data: string): Promise<void> {
  await new Service().install(context.installation, await agentFolderVariables());
  await restart(context, data);
}

/**
 * Restarts the service if its collector is outdated. Otherwise `aep collector` in a terminal would
 * replace that collector, and end with the terminal.
 */
export async function upgradeService(context: MonitorContext, data: string): Promise<void> {
  if (isServiceProcess()) return;
  const { running, current } = await new Service().status();
  if (!running || !current) return;
  const collector = await findCollector(data, context.app.hookProgram);
  if (collector?.isOutdated === true) await restart(context, data);
}

/** Stops the service and removes it. Returns whether there was one. Throws ServiceError. */
export async function uninstallService(data: string): Promise<boolean> {
  const service = new Service();
  // Windows would kill the collector with its service.
  if ((await service.status()).running) await stopCollector(data);
  return await service.remove();
}

async function restart(context: MonitorContext, data: string): Promise<void> {
  const service = new Service();
  await writeHookFolder(hookFolder(data), context.app.hookProgram);
  await stopCollector(data);
  await service.disable();
  await service.enable();
  if (!(await waitForCollector(data))) {
    throw new CliError(
      `the service is installed, but the collector didn't start. See its log: ${service.log}`,
    );
  }
}
