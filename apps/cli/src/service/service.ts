import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { homedir } from 'node:os';
import { delimiter, dirname, isAbsolute, join, resolve } from 'node:path';
import { promisify } from 'node:util';

import { nodePath, removeFolders, writeHookFolder } from '@aepkit/agents/hooks';
import { findCollector, stopCollector, waitForCollector } from '@aepkit/collector/running';
import { hookFolder } from '@aepkit/config/folders';
import { agentFolderVariables } from '@aepkit/hook-client';
import { makeFolder, replaceFile } from '@aepkit/utils/files';

import { CliError } from '../command.js';
import { HOOK_PROGRAM, MAIN_PROGRAM } from '../installation.js';
import { type CommandLine, serviceManager } from './managers.js';

/** State of the service that runs the collector at login. */
export interface ServiceStatus {
  readonly installed: boolean;
  readonly running: boolean;
  /** Whether it runs this copy of aepkit. */
  readonly current: boolean;
  readonly file: string;
  /** File of the log, or the command that shows it. */
  readonly log: string;
}

/** Longest wait for a command of the service manager, in milliseconds. */
const MAX_COMMAND_MS = 60_000;
/**
 * Variables with paths, on which commands and service have to agree. The service does not get the
 * whole environment, which can contain secrets.
 */
const PATH_VARIABLES = [
  'XDG_CONFIG_HOME',
  'XDG_DATA_HOME',
  'XDG_STATE_HOME',
  'AEP_CONFIG',
  'AEP_DATA',
  'AEP_STATE',
  'NODE_EXTRA_CA_CERTS',
];

const manager = serviceManager({ platform: process.platform, env: process.env, home: homedir() });

/** Returns the state of the service. */
export async function serviceStatus(): Promise<ServiceStatus> {
  const { file, log } = manager;
  const text = await readFile(file, manager.encoding).catch(() => undefined);
  if (text === undefined) return { installed: false, running: false, current: false, file, log };
  return {
    installed: true,
    running: await isRunning(),
    current: text.includes(manager.quote(MAIN_PROGRAM)),
    file,
    log,
  };
}

/** Returns the variables of this process that the service gets. */
export async function serviceEnvironment(): Promise<Readonly<Record<string, string>>> {
  const { PATH = '', AEP_PORT = '' } = process.env;
  // npm adds folders in node_modules while it runs a script. Like relative ones, they belong to one
  // project.
  const folders = PATH.split(delimiter).filter(
    (folder) => isAbsolute(folder) && !folder.includes('node_modules'),
  );
  // AEPKIT_SERVICE marks the file as ours, and keeps the collector of the service from restarting
  // itself.
  const env: Record<string, string> = {
    AEPKIT_SERVICE: '1',
    PATH: [...new Set(folders)].join(delimiter),
    ...(AEP_PORT === '' ? {} : { AEP_PORT }),
  };
  for (const name of [...PATH_VARIABLES, ...(await agentFolderVariables())]) {
    const path = process.env[name] ?? '';
    if (path !== '') env[name] = resolve(path);
  }
  return env;
}

/**
 * Installs the service or renews it, and waits for its collector. It replaces a collector that runs
 * on the data folder. Throws CliError.
 */
export async function installService(data: string): Promise<void> {
  if (/[\\/](?:_npx|dlx)[\\/]/.test(MAIN_PROGRAM)) {
    throw new CliError(
      'cannot install the service: aep runs from a temporary cache. Install it first: npm install -g @aepkit/cli',
    );
  }
  await run(manager.probe).catch((error: unknown) => {
    throw new CliError(
      `cannot use ${manager.title} here (${(error as Error).message}). Let your agents start aepkit instead: aep setup`,
    );
  });
  await rejectForeignFile();
  // `node` in the hook folder is a link that `restart` writes. It points to Node by a name that
  // upgrades keep.
  const node = process.platform === 'win32' ? nodePath() : join(hookFolder(data), 'node');
  makeFolder(dirname(manager.file));
  await replaceFile(
    manager.file,
    Buffer.from(
      manager.describe({ node, main: MAIN_PROGRAM, env: await serviceEnvironment() }),
      manager.encoding,
    ),
  );
  await restart(data);
}

/**
 * Restarts the service if its collector is outdated. Otherwise `aep collector` in a terminal would
 * replace that collector, and end with the terminal.
 */
export async function upgradeService(data: string): Promise<void> {
  if (process.env.AEPKIT_SERVICE === '1') return;
  const { running, current } = await serviceStatus();
  if (running && current && (await findCollector(data, HOOK_PROGRAM))?.isOutdated === true) {
    await restart(data);
  }
}

/** Stops the service and removes it. Returns whether there was one. Throws CliError. */
export async function uninstallService(data: string): Promise<boolean> {
  if (!existsSync(manager.file)) return false;
  await rejectForeignFile();
  const wasRunning = await isRunning();
  await disable();
  // On Windows, `disable` ends only the PowerShell loop that restarts the collector, not the
  // collector itself.
  if (wasRunning) await stopCollector(data);
  await rm(manager.file);
  await removeFolders(manager.file, dirname(dirname(manager.file)));
  return true;
}

/** A person may have written a service of the same name. */
async function rejectForeignFile(): Promise<void> {
  if (
    !existsSync(manager.file) ||
    (await readFile(manager.file, manager.encoding)).includes('AEPKIT_SERVICE')
  ) {
    return;
  }
  throw new CliError(
    `aepkit did not write ${manager.file}, and does not change it. Stop that service, remove its file, and run this command again`,
  );
}

async function restart(data: string): Promise<void> {
  await writeHookFolder(hookFolder(data), HOOK_PROGRAM);
  await disable();
  await stopCollector(data);
  for (const command of manager.enable) await run(command);
  if (!(await waitForCollector(data))) {
    throw new CliError(
      `the service is installed, but its collector did not start. Its log says why: ${manager.log}`,
    );
  }
}

/** Ignores errors, because the commands fail if the service is not enabled, or does not run. */
async function disable(): Promise<void> {
  for (const command of manager.disable) await run(command).catch(() => undefined);
}

async function isRunning(): Promise<boolean> {
  return manager.running.test(await run(manager.query).catch(() => ''));
}

async function run([program, ...args]: CommandLine): Promise<string> {
  try {
    return (
      await promisify(execFile)(program, args, { timeout: MAX_COMMAND_MS, windowsHide: true })
    ).stdout;
  } catch (error) {
    const { code, stderr } = error as { readonly code: unknown; readonly stderr?: string };
    throw new CliError(
      code === 'ENOENT'
        ? `${program} is not installed`
        : `${program} failed: ${stderr?.trim().split('\n')[0] ?? ''}`,
    );
  }
}
