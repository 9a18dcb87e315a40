// Asks the system about the terminal of a process.
import { runProgram } from '@aepkit/installation/programs';
import { readPidNamespace, readProcessEnvironment } from '@aepkit/utils/proc';

import type { ForegroundAgent } from './pane.js';

/** Timeout for `ps` and for each request to a terminal, in milliseconds. */
export const TIMEOUT_MS = 5000;

/** Runs a program without a shell, and returns its output. Rejects if it fails or hangs. */
export function run(program: string, args: readonly string[], input?: string): Promise<string> {
  return runProgram(program, args, { input, timeoutMs: TIMEOUT_MS });
}

/**
 * Returns a reader for the environment that a process started with. Undefined for a process in a
 * sandbox. If it has ended, the result is undefined on Linux, and a rejection elsewhere.
 */
export async function readVariables(pid: number): Promise<ForegroundAgent['variable'] | undefined> {
  if (process.platform !== 'linux') {
    const list = (flags: string) => run('ps', [flags, '-o', 'command=', '-p', String(pid)]);
    const command = await list('-ww');
    const withEnvironment = await list('-wwE');
    return (name) => findVariableInPs(name, command, withEnvironment);
  }
  // A tmux server can make its client run commands. So a process in a sandbox must not choose one.
  const namespace = readPidNamespace(pid);
  if (namespace === undefined || namespace !== readPidNamespace()) return undefined;
  const environment = readProcessEnvironment(pid);
  return (name) => environment.get(name);
}

/**
 * Returns a variable from the output of `ps -E`, which puts the environment after the command line.
 * A prompt in that line, or the value of another variable, can look like `NAME=…`, too.
 */
export function findVariableInPs(
  name: string,
  command: string,
  withEnvironment: string,
): string | undefined {
  const line = command.trimEnd();
  if (!withEnvironment.startsWith(line)) return undefined;
  const entries = withEnvironment
    .slice(line.length)
    .trimEnd()
    .split(/ (?=\w+=)/);
  const [only, ...more] = entries.filter((entry) => entry.startsWith(`${name}=`));
  return more.length === 0 ? only?.slice(name.length + 1) : undefined;
}

/**
 * Returns the device of the terminal whose keys go to a process, such as `/dev/pts/3`. Undefined
 * for a background service, and after Ctrl-Z. Rejects if the process has ended.
 */
export async function findForegroundDevice(pid: number): Promise<string | undefined> {
  const output = await run('ps', ['-o', 'stat=', '-o', 'tty=', '-p', String(pid)]);
  const [state = '', device] = output.trim().split(/\s+/);
  // `+`: in the foreground. `T`: stopped.
  return state.includes('+') && !state.startsWith('T') ? `/dev/${device}` : undefined;
}

/** Runs `ps`, and returns each number that it prints. Rejects if no process matches. */
export async function askPs(...args: string[]): Promise<number[]> {
  return Array.from((await run('ps', args)).matchAll(/\d+/g), Number);
}

/**
 * Returns whether the program on a device reads single keys. One that doesn't, such as a script,
 * would leave them to the shell. Never rejects.
 */
export async function readsKeys(device: string): Promise<boolean> {
  const args = [process.platform === 'linux' ? '-F' : '-f', device, '-a'];
  return (await run('stty', args).catch(() => '')).includes('-icanon');
}
