import { once } from 'node:events';
import { mkdir, open, rename, rm, stat, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { dirname, join } from 'node:path';

import { AGENTS } from '@aepkit/agents';
import { hookFolder, isSamePath, stateFolder } from '@aepkit/config/folders';
import { startProgram } from '@aepkit/installation/programs';

import type { Environment } from './environment.js';
import type { HookTarget } from './hook-target.js';
import { STARTED_BY_AEPKIT } from './protocol/command-settings.js';

/**
 * Minimum time between two starts, in milliseconds. Otherwise each hook call would start a process
 * if the collector fails.
 */
const MIN_INTERVAL_MS = 60_000;
/** If the log is larger than this many bytes, the next start empties it. */
const MAX_LOG_BYTES = 1_048_576;
/**
 * Variables that the collector takes from the agent, because they change with each login. `LC_ALL`
 * is left out: the launcher has set it to `C` for Perl, and programs that the collector runs would
 * then know only ASCII.
 */
const SESSION_VARIABLE = /^(?:LANG|LC_(?!ALL)\w+|TZ|DISPLAY)$/;
/** A socket of the desktop. Other addresses of D-Bus can name a program to run. */
const BUS_ADDRESS = /^unix:[^;]*$/;

/**
 * Returns the variables that move the folder of an agent, such as `CODEX_HOME`. A collector needs
 * them to find transcripts and hooks.
 */
export async function agentFolderVariables(): Promise<readonly string[]> {
  const agents = await Promise.all([...AGENTS.values()].map((load) => load()));
  return agents.flatMap(({ hookSettings }) => hookSettings.folderVariable ?? []);
}

/** Returns the log of a collector that hooks have started. */
export function collectorLog(): string {
  return join(stateFolder(), 'collector.log');
}

/**
 * Starts the collector in the background if the user has chosen that and none runs. Returns whether
 * it did. Never in CI, where it would outlive the job.
 */
export async function startCollector(
  {
    folder,
    start,
    startEnv,
    collector,
  }: Pick<HookTarget, 'folder' | 'start' | 'startEnv' | 'collector'>,
  env: Environment,
): Promise<boolean> {
  const isCi = !['', '0', 'false'].includes(env.CI ?? '');
  if (folder === undefined || start === undefined || startEnv === undefined || isCi) return false;
  if (await isRunning(collector)) return false;
  if (!(await claimStart(join(folder, 'started')))) return false;

  const agentFolders = await agentFolderVariables();
  const ofAgent = Object.entries(env).filter(([name, value = '']) =>
    name === 'DBUS_SESSION_BUS_ADDRESS'
      ? BUS_ADDRESS.test(value)
      : SESSION_VARIABLE.test(name) || agentFolders.includes(name),
  );
  const userEnv = { ...Object.fromEntries(ofAgent), ...startEnv };
  // `folder` is the hook folder. Unless it is the default one, it is directly inside the data
  // folder.
  if (!isSamePath(folder, hookFolder())) userEnv.AEP_DATA = dirname(folder);
  await launchCollector(start, userEnv);
  return true;
}

/**
 * A socket can be left over from a collector that was killed. A collector with a URL is assumed to
 * run.
 */
async function isRunning(collector: HookTarget['collector']): Promise<boolean> {
  if (collector === undefined) return false;
  return 'socket' in collector ? await isListening(collector.socket) : true;
}

/**
 * Starts the collector as a process that outlives this one. Its messages go to
 * {@link collectorLog}.
 */
export async function launchCollector(
  [program, ...args]: readonly [string, ...string[]],
  env: Environment,
): Promise<void> {
  await mkdir(dirname(collectorLog()), { recursive: true, mode: 0o700 });
  const oldLog = await stat(collectorLog()).catch(() => undefined);
  const isTooLarge = (oldLog?.size ?? 0) > MAX_LOG_BYTES;
  const log = await open(collectorLog(), isTooLarge ? 'w' : 'a', 0o600);
  try {
    // Detached, because agents end the process group of their hooks.
    startProgram(program, args, {
      argv0: STARTED_BY_AEPKIT,
      detached: true,
      stdio: ['ignore', log.fd, log.fd],
      env,
    })
      .on('error', () => undefined)
      .unref();
  } finally {
    await log.close();
  }
}

/**
 * Records a start as the time of the file `marker`. Returns false if another hook command has
 * started the collector within {@link MIN_INTERVAL_MS}.
 */
async function claimStart(marker: string): Promise<boolean> {
  const lastStart = await stat(marker).catch(() => undefined);
  if (lastStart !== undefined) {
    if (Math.abs(Date.now() - lastStart.mtimeMs) < MIN_INTERVAL_MS) return false;
    // If several hook commands get here together, usually only one renames the old marker and
    // creates the new one. A slow one can still rename the new marker. Its collector then ends,
    // because the data folder is in use.
    const old = `${marker}.${process.pid}`;
    if (!(await succeeds(rename(marker, old)))) return false;
    await rm(old, { force: true });
  }
  return await succeeds(writeFile(marker, '', { flag: 'wx', mode: 0o600 }));
}

/** Returns whether a program listens on a socket. */
export async function isListening(path: string): Promise<boolean> {
  const socket = connect(path);
  const isConnected = await succeeds(once(socket, 'connect'));
  socket.destroy();
  return isConnected;
}

function succeeds(operation: Promise<unknown>): Promise<boolean> {
  return operation.then(
    () => true,
    () => false,
  );
}
