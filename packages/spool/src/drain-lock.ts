// Ensures that only one process drains a spool at a time.
import { hostname } from 'node:os';

import { ignoreErrors } from '@aepkit/utils';
import { errorCode } from '@aepkit/utils/files';
import { readBootId, readPidNamespace, readProcessStat } from '@aepkit/utils/proc';

import { type Folder, nonce, type StateFile } from './folder.js';

/**
 * If we can't check the holder's process, its lock goes stale after this long without a heartbeat.
 */
const LOCK_TIMEOUT_MS = 60_000;

/** Holder names in the locks that this process failed to release. */
const unreleasedHolders = new Set<string>();

/**
 * Runs a task while holding the lock, or returns `undefined` if another process holds it. The task
 * receives its lock file's name, and must stop if a newer lock file appears.
 *
 * The lock's state is a file name, `lock-{number}-{holder or free}`, whose number increases with
 * every acquire and release. Each change renames the name that was last read, which acts as a
 * compare-and-swap. That makes it safe to take over a dead process's lock, since only one
 * contender's rename can succeed.
 */
export async function withDrainLock<T>(
  folder: Folder,
  task: (lock: string) => Promise<T>,
): Promise<T | undefined> {
  const lock = await ensureLockFile(folder);
  // A listing can miss a file that's being renamed, which also means that the lock is in use.
  if (lock === undefined || (await isHeld(folder, lock))) return undefined;

  const holder = holderName();
  const lockName = `lock-${lock.number + 1}-${holder}`;
  if (!(await folder.rename(lock.name, lockName))) return undefined;
  // Show processes on other machines that this one is alive.
  const heartbeat = setInterval(
    () => void folder.touch(lockName).catch(() => undefined),
    LOCK_TIMEOUT_MS / 4,
  ).unref();
  try {
    await folder.touch(lockName);
    // A process that saw no lock may have created one while ours was being renamed.
    const [newest, ...older] = (await folder.list()).locks;
    for (const { name } of older) await folder.remove(name);
    return newest?.name === lockName ? await task(lockName) : undefined;
  } finally {
    clearInterval(heartbeat);
    // A failed release leaves the lock in this live process's name, so remember that we can retake
    // it.
    await folder
      .rename(lockName, `lock-${lock.number + 2}-free`)
      .catch(() => unreleasedHolders.add(holder));
  }
}

/** Returns the newest lock file, creating one if it has been removed or is being renamed. */
async function ensureLockFile(folder: Folder): Promise<StateFile | undefined> {
  const [lock] = (await folder.list()).locks;
  if (lock !== undefined) return lock;

  await folder.create('lock-0-free');
  return (await folder.list()).locks[0];
}

async function isHeld(folder: Folder, { name, subject: holder }: StateFile): Promise<boolean> {
  if (holder === 'free' || unreleasedHolders.has(holder)) return false;
  // Fall back to the lock's age if the process can't be checked.
  return isAlive(holder) ?? !(await folder.isOlder(name, LOCK_TIMEOUT_MS));
}

/**
 * Returns a globally unique holder name. Pids get reused, so it also includes the machine, boot,
 * start time and a nonce.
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
  // The pid exists, but it may have been reused.
  return undefined;
}

// Process ids are unique only within one boot and one process namespace.
function machineName(): string {
  const boot = readBootId();
  const pidNamespace = readPidNamespace();
  if (boot !== undefined && pidNamespace !== undefined) {
    return `${boot.replace(/[^0-9a-f]/g, '').slice(0, 16)}_${pidNamespace.replace(/\D/g, '')}`;
  }
  // Only Linux has these. Elsewhere, the start time is unknown too, so `isAlive` never trusts a
  // process id alone.
  return hostname().replace(/[^A-Za-z0-9-]/g, '_') || 'localhost';
}

/**
 * Returns a process's start time in ticks since boot, or `undefined` if it has exited or the time
 * is unavailable.
 */
function readStartTime(pid: number): string | undefined {
  const status = ignoreErrors(() => readProcessStat(pid));
  return status?.hasExited === false ? String(status.start) : undefined;
}
