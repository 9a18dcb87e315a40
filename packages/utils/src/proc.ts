// Entry `@aepkit/utils/proc`: reads what Linux says about a process in `/proc`. Other systems have
// no such files, so they look the same as a process that has ended. Reads are synchronous, because
// these files never touch a disk.
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';

import { ignoreErrors } from './values.js';

/** Places in `/proc/PID/stat`, counted from the field after the name of the program. */
const FIELD = { state: 0, parent: 1, threads: 17, start: 19 };

/** The result of {@link readProcessStat}. */
export interface ProcessStat {
  /** Name of the program, cut to 15 bytes. */
  readonly program: string;
  /** Id of the parent process. */
  readonly parent: number;
  /** Hundredths of a second since boot. It tells processes with the same id apart. */
  readonly start: number;
  /** Whether its main thread has ended. Linux lists it until its parent has noticed. */
  readonly hasExited: boolean;
  /** Number of its threads, including a main thread that has ended. */
  readonly threads: number;
}

/**
 * Returns the status of a process. Throws the error of the file system (`ENOENT` or `ESRCH` if
 * there is no such process), or a RangeError for an unknown format.
 */
export function readProcessStat(pid: number): ProcessStat {
  const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The name is in parentheses, and can contain any character.
  const end = text.lastIndexOf(')');
  const fields = text.slice(end + 2).split(' ');
  const start = Number(fields[FIELD.start]);
  if (!Number.isInteger(start)) throw new RangeError('the status of a process has no start time');
  return {
    program: text.slice(text.indexOf('(') + 1, end),
    parent: Number(fields[FIELD.parent]),
    start,
    hasExited: fields[FIELD.state] === 'Z' || fields[FIELD.state] === 'X',
    threads: Number(fields[FIELD.threads]),
  };
}

/** Returns the environment that a process started with. Empty if it's gone, or another user's. */
export function readProcessEnvironment(pid: number): ReadonlyMap<string, string> {
  const entries = readList(pid, 'environ').map((entry) => {
    const [name = '', value = ''] = entry.split(/=(.*)/s, 2);
    return [name, value] as const;
  });
  // As with `getenv`, the first of two entries with the same name counts.
  return new Map(entries.reverse());
}

/** Returns the program and arguments of a process. Empty if it's gone. */
export function readProcessCommand(pid: number): readonly string[] {
  return readList(pid, 'cmdline');
}

/** Returns the working folder of a process. Undefined if it's gone, or another user's. */
export function readProcessFolder(pid: number): string | undefined {
  return ignoreErrors(() => readlinkSync(`/proc/${pid}/cwd`));
}

/** Returns the ids of a process's children. Undefined if the system doesn't list them. */
export function listChildProcesses(pid: number): readonly number[] | undefined {
  if (!existsSync(`/proc/${pid}/task/${pid}/children`)) return undefined;
  const threads = ignoreErrors(() => readdirSync(`/proc/${pid}/task`)) ?? [];
  const lists = threads.map((thread) => readText(`/proc/${pid}/task/${thread}/children`));
  return lists.flatMap((list) => list.match(/\d+/g) ?? []).map(Number);
}

/** Returns the namespace in which a process sees process ids, such as `pid:[4026531836]`. */
export function readPidNamespace(pid: number | 'self' = 'self'): string | undefined {
  return ignoreErrors(() => readlinkSync(`/proc/${pid}/ns/pid`));
}

/** Returns the UUID of this boot. A process id only has a meaning within one boot and namespace. */
export function readBootId(): string | undefined {
  return readText('/proc/sys/kernel/random/boot_id').trim() || undefined;
}

function readList(pid: number, name: string): string[] {
  return readText(`/proc/${pid}/${name}`).split('\0').slice(0, -1);
}

function readText(path: string): string {
  return ignoreErrors(() => readFileSync(path, 'utf8')) ?? '';
}
