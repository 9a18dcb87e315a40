// Runs this user's collector as a service, in place of any other on the data folder.
import { dirname } from 'node:path';

import { removeFolders, writeHookFolder } from '@aepkit/agents/hooks';
import { CliError } from '@aepkit/commands';
import { hookFolder } from '@aepkit/config/folders';
import { agentFolderVariables } from '@aepkit/hook-client';
import { installPaths } from '@aepkit/installation';
import {
  isServiceProcess,
  selectVariables,
  Service,
  type ServiceStatus,
} from '@aepkit/installation/service';
import { findCollector, stopCollector, waitForCollector } from '@aepkit/storage/running-collector';

import type { MonitorContext } from '../context.js';

const service = new Service();

/** Returns the state of the service. */
export function serviceStatus(): Promise<ServiceStatus> {
  return service.status(installPaths().main);
}

/** Returns the variables of this process that the service gets. */
export async function serviceEnvironment(): Promise<Readonly<Record<string, string>>> {
  return selectVariables(await agentFolderVariables());
}

/**
 * Installs the service or renews it, and waits for its collector. It replaces a collector that runs
 * on the data folder. Throws CliError, ServiceError and InstallationError.
 */
export async function installService(context: MonitorContext, data: string): Promise<void> {
  const { node, main } = installPaths();
  // First, so that nothing is copied on a machine without a service manager.
  await service.write({ node, main, env: await serviceEnvironment() });
  await context.installation.keep();
  await restart(context, data);
}

/**
 * Restarts the service if its collector is outdated. Otherwise `aep collector` in a terminal would
 * replace that collector, and end with the terminal.
 */
export async function upgradeService(context: MonitorContext, data: string): Promise<void> {
  if (isServiceProcess()) return;
  const { running, current } = await serviceStatus();
  if (!running || !current) return;
  const collector = await findCollector(data, context.app.hookProgram);
  if (collector?.isOutdated === true) await restart(context, data);
}

/** Stops the service and removes it. Returns whether there was one. Throws ServiceError. */
export async function uninstallService(data: string): Promise<boolean> {
  const { running } = await serviceStatus();
  // Windows would kill the collector with its service.
  if (running) await stopCollector(data);
  if (!(await service.remove())) return false;
  await removeFolders(service.file, dirname(dirname(service.file)));
  return true;
}

async function restart(context: MonitorContext, data: string): Promise<void> {
  await writeHookFolder(hookFolder(data), context.app.hookProgram);
  await stopCollector(data);
  await service.disable();
  await service.enable();
  if (!(await waitForCollector(data))) {
    throw new CliError(
      `the service is installed, but its collector did not start. Its log says why: ${service.log}`,
    );
  }
}
