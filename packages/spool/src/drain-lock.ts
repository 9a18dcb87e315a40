// The lock that lets only one process at a time deliver the lines of a spool.
import { hostname } from 'node:os';

import { ignoreErrors } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';
import { readBootId, readPidNamespace, readProcessStat } from '@aepkit/utils/proc';

import { type Folder, nonce, type StateFile } from './folder.js';

/**
 * Time without a sign of life after which the holder of the lock counts as dead if we cannot check
 * its process, in milliseconds.
 */
const LOCK_TIMEOUT_MS = 60_000;

/** Holder names in the locks that this process failed to release. */
const unreleased = new Set<string>();

/**
 * Runs a task with the lock, or returns undefined if another process has the lock. The task gets
 * the name of its lock file. If a newer lock file appears, another process has taken over, and the
 * task must stop.
 *
 * The state of the lock is the name of a file: `lock-{number}-{subject}`. The subject is the holder
 * or `free`. Taking and releasing each add 1 to the number. Every change is a `rename` of the name
 * that was read, and only one process can succeed. So the lock of a dead process can be taken over
 * safely: a slower process finds that the name no longer exists.
 */
export async function withDrainLock<T>(
  folder: Folder,
  task: (lock: string) => Promise<T>,
): Promise<T | undefined> {
  const lock = await findLock(folder);
  // A listing can miss a file while another process renames it. Then that process is using the
  // lock.
  if (lock === undefined || (await isHeld(folder, lock))) return undefined;

  const holder = holderName();
  const mine = `lock-${lock.number + 1}-${holder}`;
  if (!(await folder.rename(lock.name, mine))) return undefined;
  // Show processes on other machines that this one is alive.
  const heartbeat = setInterval(
    () => void folder.touch(mine).catch(() => undefined),
    LOCK_TIMEOUT_MS / 4,
  ).unref();
  try {
    await folder.touch(mine);
    // A process that saw no lock may have created one while ours was being renamed.
    const [newest, ...older] = (await folder.list()).locks;
    for (const { name } of older) await folder.remove(name);
    return newest?.name === mine ? await task(mine) : undefined;
  } finally {
    clearInterval(heartbeat);
    // If the release fails, the lock still names a living process. Remember it, so that this
    // process can take it again.
    await folder.rename(mine, `lock-${lock.number + 2}-free`).catch(() => unreleased.add(holder));
  }
}

/**
 * Returns the newest lock file. If there is none, because it was removed or is being renamed, it
 * creates one.
 */
async function findLock(folder: Folder): Promise<StateFile | undefined> {
  const [lock] = (await folder.list()).locks;
  if (lock !== undefined) return lock;

  await folder.create('lock-0-free');
  return (await folder.list()).locks[0];
}

async function isHeld(folder: Folder, { name, subject: holder }: StateFile): Promise<boolean> {
  if (holder === 'free' || unreleased.has(holder)) return false;
  // If its process cannot be checked, the age of the lock decides.
  return isAlive(holder) ?? !(await folder.isOlder(name, LOCK_TIMEOUT_MS));
}

/**
 * Returns a name that no other process has, on any machine and at any time: machine and boot,
 * process id, start time and random digits. Process ids alone are used again.
 */
function holderName(): string {
  return `${machineName()}.${process.pid}.${readStartTime(process.pid) ?? 'unknown'}.${nonce()}`;
}

/** Whether the process with this name is alive. Returns undefined if that cannot be checked. */
function isAlive(holder: string): boolean | undefined {
  const [machine, pidText, start] = holder.split('.');
  const pid = Number(pidText);
  if (machine !== machineName() || !Number.isSafeInteger(pid) || pid <= 0) return undefined;
  if (start !== undefined && start !== 'unknown') return readStartTime(pid) === start;
  try {
    process.kill(pid, 0);
  } catch (error) {
    if (errorCode(error) === 'ESRCH') return false;
  }
  // A process with this id exists, but it may be another one.
  return undefined;
}

// Process ids are unique only within one boot and one process namespace.
function machineName(): string {
  const boot = readBootId();
  const space = readPidNamespace();
  if (boot !== undefined && space !== undefined) {
    return `${boot.replace(/[^0-9a-f]/g, '').slice(0, 16)}_${space.replace(/\D/g, '')}`;
  }
  // Only Linux has these. Elsewhere, the start time is unknown too, so `isAlive` never trusts a
  // process id alone.
  return hostname().replace(/[^A-Za-z0-9-]/g, '_') || 'localhost';
}

/**
 * Returns the start time of a process in ticks since the boot, or undefined if it has ended or the
 * system does not say.
 */
function readStartTime(pid: number): string | undefined {
  const status = ignoreErrors(() => readProcessStat(pid));
  return status?.hasExited === false ? String(status.start) : undefined;
}
