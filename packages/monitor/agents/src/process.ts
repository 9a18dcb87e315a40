// Finds the process of an agent, and tells whether it still runs. Linux has `/proc` for that, and
// macOS has `ps`. On Windows, no process is found.
import { uptime } from 'node:os';
import { basename } from 'node:path';

import type { RunningCommand } from '@aepkit/adapter-kit';
import { runProgram } from '@aepkit/installation/programs';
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

/** Programs between an agent and its hook. */
const SHELL = /^-?(?:(?:ba|da|z|a|k|mk|fi|c|tc)?sh|busybox|pwsh|nu)$/;
const MAX_SHELLS = 8;
/** Longest wait for `ps`, in milliseconds. The agent waits meanwhile. */
const MAX_PS_MS = 500;
/** `/proc` counts time in hundredths of a second on all architectures that Node supports. */
const TICK_MS = 10;

let ownScope: string | undefined;

/**
 * Returns where the ids of processes have the meaning that they have for this one: the boot of the
 * machine, and the namespace. So a container has another scope. Empty on systems other than Linux.
 * `launch.sh` makes the same string.
 */
export function processScope(): string {
  if (ownScope === undefined) {
    const parts = [readBootId(), readPidNamespace()];
    ownScope = parts.includes(undefined) ? '' : parts.join('/');
  }
  return ownScope;
}

/** Returns the value of the header `AEP-Parent` for a hook call of this process: `ID@SCOPE`. */
export function describeParent(): string {
  return `${process.ppid}@${processScope()}`;
}

/**
 * Returns the process that runs a hook, as `ID@SCOPE@START`: the nearest ancestor that is no shell.
 * Undefined if the hook runs in another scope, or has ended. Never rejects.
 *
 * @param parent result of {@link describeParent} in the hook
 */
export async function findAgentProcess(parent: string): Promise<string | undefined> {
  const { pid: first, scope } = parseProcess(parent);
  if (scope !== processScope()) return undefined;

  let pid = first;
  // A process whose parent has ended becomes a child of process 1.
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

/** Names a process as {@link findAgentProcess} does. On Linux, it throws if there is none. */
export function identifyProcess(pid: number): string {
  const start = process.platform === 'linux' ? readProcessStat(pid).start : 0;
  return `${pid}@${processScope()}@${start}`;
}

/** Returns the parts of a result of {@link findAgentProcess}. The id is 0 if it is invalid. */
export function parseProcess(name: string): { pid: number; scope: string; start: number } {
  const [id = '', scope = '', start] = name.split('@');
  return { pid: /^\d{1,9}$/.test(id) ? Number(id) : 0, scope, start: Number(start) };
}

/** Returns whether a result of {@link findAgentProcess} still runs. Undefined: nobody can tell. */
export function isRunning(name: string): boolean | undefined {
  const { pid, scope, start } = parseProcess(name);
  if (pid === 0 || scope !== processScope() || !Number.isInteger(start)) return undefined;
  try {
    if (process.platform !== 'linux') return process.kill(pid, 0);
    const info = readProcessStat(pid);
    // With another start time, the id belongs to a new process.
    return info.start === start && !info.hasExited;
  } catch (error) {
    const code = errorCode(error);
    return code === 'ENOENT' || code === 'ESRCH' ? false : undefined;
  }
}

/** Returns the arguments of a result of {@link findAgentProcess}. Empty except on Linux. */
export function readArguments(name: string): readonly string[] {
  if (process.platform !== 'linux') return [];
  return readProcessCommand(parseProcess(name).pid).slice(1);
}

/** Returns whether a process of this machine is from before its last start. */
export function isFromEarlierBoot(name: string): boolean {
  const [boot = ''] = parseProcess(name).scope.split('/');
  const [ownBoot = ''] = processScope().split('/');
  return boot !== '' && ownBoot !== '' && boot !== ownBoot;
}

/**
 * Returns the children of a process that have an environment variable. Undefined if the system does
 * not list children, as only Linux does.
 */
export function findCommands(pid: number, variable: string): readonly RunningCommand[] | undefined {
  const bootedAt = Date.now() - uptime() * 1000;
  return listChildProcesses(pid)?.flatMap((child) => {
    const value = readProcessEnvironment(child).get(variable);
    const info = ignoreErrors(() => readProcessStat(child));
    if (value === undefined || info === undefined) return [];
    return { value, startedAt: bootedAt + info.start * TICK_MS };
  });
}

/** Asks `ps`. Without a start time, a reused id only makes an agent seem to run for longer. */
async function readWithPs(
  pid: number,
): Promise<Pick<ProcessStat, 'program' | 'parent' | 'start'> | undefined> {
  if (process.platform === 'win32') return undefined;
  const words = ['-o', 'ppid=', '-o', 'comm=', '-p', String(pid)];
  const output = await runProgram('/bin/ps', words, { timeoutMs: MAX_PS_MS }).catch(() => '');
  const [, parent, path] = /^\s*(\d+) +(.+)/.exec(output) ?? [];
  if (path === undefined) return undefined;
  return { program: basename(path), parent: Number(parent), start: 0 };
}
