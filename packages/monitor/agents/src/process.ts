// Finds an agent's process and checks whether it's still running, using `/proc` on Linux and `ps`
// on macOS. Windows isn't supported.
import { uptime } from 'node:os';
import { basename } from 'node:path';

import type { RunningCommand } from '@aepkit/adapters/kit';
import { ignoreErrors } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';
import {
  listChildProcesses,
  type ProcessStat,
  readBootId,
  readPidNamespace,
  readProcessCommand,
  readProcessEnvironment,
  readProcessStat,
} from '@aepkit/utils/proc';

import { runProgram } from './installation/programs/index.js';

/** Shells that can sit between an agent and its hook. */
const SHELL = /^-?(?:(?:ba|da|z|a|k|mk|fi|c|tc)?sh|busybox|pwsh|nu)$/;
const MAX_SHELLS = 8;
/** The timeout for `ps`, kept short because the agent is blocked. */
const PS_TIMEOUT_MS = 500;
/** `/proc` counts time in hundredths of a second on all architectures that Node supports. */
const TICK_MS = 10;

let cachedScope: string | undefined;

/**
 * Identifies the boot and PID namespace in which our process ids are valid, so a container has a
 * different scope. Empty except on Linux. `launch.sh` must produce the same string.
 */
export function processScope(): string {
  if (cachedScope === undefined) {
    const parts = [readBootId(), readPidNamespace()];
    cachedScope = parts.includes(undefined) ? '' : parts.join('/');
  }
  return cachedScope;
}

/** Returns the `AEP-Parent` header for this process's hook calls: `ID@SCOPE`. */
export function describeParent(): string {
  return `${process.ppid}@${processScope()}`;
}

/**
 * Returns a hook's nearest non-shell ancestor as `ID@SCOPE@START`, or undefined if it has exited or
 * is in another scope. Never rejects.
 *
 * @param parent the hook's {@link describeParent}
 */
export async function findAgentProcess(parent: string): Promise<string | undefined> {
  const { pid: parentPid, scope } = parseProcess(parent);
  if (scope !== processScope()) return undefined;

  let pid = parentPid;
  // Stop at process 1, which adopts orphans.
  for (let shells = 0; shells <= MAX_SHELLS && pid > 1; shells += 1) {
    const info =
      process.platform === 'linux'
        ? ignoreErrors(() => readProcessStat(pid))
        : await readWithPs(pid);
    if (info === undefined) return undefined;
    if (!SHELL.test(info.program)) return `${pid}@${scope}@${info.start}`;
    pid = info.parent;
  }
  return undefined;
}

/**
 * Identifies a process in the same format as {@link findAgentProcess}.
 *
 * @throws Error on Linux, if the process doesn't exist
 */
export function identifyProcess(pid: number): string {
  const start = process.platform === 'linux' ? readProcessStat(pid).start : 0;
  return `${pid}@${processScope()}@${start}`;
}

/** Parses `ID@SCOPE@START`. An invalid id becomes 0. */
export function parseProcess(name: string): { pid: number; scope: string; start: number } {
  const [id = '', scope = '', start] = name.split('@');
  return { pid: /^\d{1,9}$/.test(id) ? Number(id) : 0, scope, start: Number(start) };
}

/** Returns whether an identified process is still running, or undefined if we can't tell. */
export function isRunning(name: string): boolean | undefined {
  const { pid, scope, start } = parseProcess(name);
  if (pid === 0 || scope !== processScope() || !Number.isInteger(start)) return undefined;
  try {
    if (process.platform !== 'linux') return process.kill(pid, 0);
    const info = readProcessStat(pid);
    // A different start time means that the pid was reused.
    return info.start === start && !info.hasExited;
  } catch (error) {
    const code = errorCode(error);
    return code === 'ENOENT' || code === 'ESRCH' ? false : undefined;
  }
}

/** Returns an identified process's arguments. Empty except on Linux. */
export function readArguments(name: string): readonly string[] {
  if (process.platform !== 'linux') return [];
  return readProcessCommand(parseProcess(name).pid).slice(1);
}

/** Returns whether a process on this machine predates the last reboot. */
export function isFromEarlierBoot(name: string): boolean {
  const [boot = ''] = parseProcess(name).scope.split('/');
  const [currentBoot = ''] = processScope().split('/');
  return boot !== '' && currentBoot !== '' && boot !== currentBoot;
}

/** Returns the child processes that have an environment variable. Undefined except on Linux. */
export function findCommands(pid: number, variable: string): readonly RunningCommand[] | undefined {
  const bootedAt = Date.now() - uptime() * 1000;
  return listChildProcesses(pid)?.flatMap((child) => {
    const value = readProcessEnvironment(child).get(variable);
    const info = ignoreErrors(() => readProcessStat(child));
    if (value === undefined || info === undefined) return [];
    return { value, startedAt: bootedAt + info.start * TICK_MS };
  });
}

/** There's no start time here, but a reused pid only makes an agent seem to run for longer. */
async function readWithPs(
  pid: number,
): Promise<Pick<ProcessStat, 'program' | 'parent' | 'start'> | undefined> {
  if (process.platform === 'win32') return undefined;
  const args = ['-o', 'ppid=', '-o', 'comm=', '-p', String(pid)];
  const output = await runProgram('/bin/ps', args, { timeoutMs: PS_TIMEOUT_MS }).catch(() => '');
  const [, parent, path] = /^\s*(\d+) +(.+)/.exec(output) ?? [];
  if (path === undefined) return undefined;
  return { program: basename(path), parent: Number(parent), start: 0 };
}
