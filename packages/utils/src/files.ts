// File system helpers. Node only.
import {
  closeSync,
  constants,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  realpathSync,
  type Stats,
  statSync,
} from 'node:fs';
import { open, readlink, realpath, rename, rm, stat, statfs } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';

import { CodedError } from './errors.js';
import { isInstance } from './realms.js';
import { ignoreErrors } from './values.js';

/** The errors that Windows returns for renaming or replacing an open file. */
const IN_USE_CODES = ['EPERM', 'EACCES', 'EBUSY'];
/** Windows cannot open folders, and some file systems cannot flush them. */
const NO_FOLDER_SYNC_CODES = ['EISDIR', 'EPERM', 'EACCES', 'EINVAL', 'EBADF', 'ENOTSUP'];
const RENAME_ATTEMPTS = 40;
const RENAME_RETRY_MS = 50;
/** The most links in a row that Linux follows. */
const MAX_LINKS = 40;

/** Returns the code of a system error, such as `ENOENT`. */
export function errorCode(error: unknown): string | undefined {
  return isInstance(error, Error) && 'code' in error && typeof error.code === 'string'
    ? error.code
    : undefined;
}

/** Whether a system error means that the disk, or the user's quota, is full. */
export function isDiskFull(error: unknown): boolean {
  return errorCode(error) === 'ENOSPC' || errorCode(error) === 'EDQUOT';
}

/** Returns the bytes that are available on a path's disk, if it's known. Never rejects. */
export async function freeBytes(path: string): Promise<number | undefined> {
  const disk = await statfs(path).catch(() => undefined);
  // Some network file systems report no size.
  if (disk === undefined || disk.blocks === 0) return undefined;
  // `bsize` is only the preferred size of a write, which is 1 MiB in a container's shared folder.
  // Older versions of Node have no `frsize`.
  return disk.bavail * (disk.frsize || disk.bsize);
}

/** Resolves to `undefined` if a file operation fails because its path doesn't exist. */
export function orMissing<T>(operation: Promise<T>): Promise<T | undefined> {
  return operation.catch((error: unknown): undefined => {
    if (errorCode(error) !== 'ENOENT' && errorCode(error) !== 'ENOTDIR') throw error;
  });
}

/**
 * Creates a folder and its missing parents, private by default. Returns the outermost folder that
 * it created. File system errors are passed on.
 *
 * It avoids `mkdir` with `recursive`, which never returns if the parent exists but cannot contain
 * folders, as in `/proc`.
 *
 * @param mode the permissions of new folders, `0o700` by default
 */
export function makeFolder(path: string, mode = 0o700): string | undefined {
  const folder = resolve(path);
  const parent = dirname(folder);
  const outermost = parent === folder || isFolder(parent) ? undefined : makeFolder(parent, mode);
  try {
    mkdirSync(folder, { mode });
    return outermost ?? folder;
  } catch (error) {
    if (!isFolder(folder)) throw error;
    return outermost;
  }
}

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/**
 * Returns an absolute path with symlinks resolved. If the path doesn't exist yet, its nearest
 * existing parent is resolved instead, so the result won't change once the file is created.
 */
export function realPath(path: string): string {
  const absolute = resolve(path);
  try {
    // Only the native version normalizes case and expands Windows short names.
    return realpathSync.native(absolute);
  } catch {
    const parent = dirname(absolute);
    return parent === absolute ? absolute : join(realPath(parent), basename(absolute));
  }
}

/**
 * Returns the file that a symlink points to, even if it doesn't exist yet, and any other path
 * unchanged. Call it before renaming or replacing a file that the user named, since both would act
 * on the link itself. File system errors are passed on.
 */
export async function resolveLinks(path: string): Promise<string> {
  let file = path;
  for (let links = 0; links <= MAX_LINKS; links += 1) {
    const target = await readlink(file).catch(() => undefined);
    if (target === undefined) return file;
    // Fail if the system wouldn't follow the link, such as one that another user planted in /tmp.
    await orMissing(stat(file));
    file = resolve(await realpath(dirname(file)), target);
  }
  throw new Error(`${path} is a loop of symbolic links`);
}

/**
 * Renames a file or folder. On Windows that fails while a program has it or the target open, as
 * editors and virus scanners briefly do, so it retries there for two seconds. File system errors
 * are passed on.
 * @param check called before each attempt. If it rejects, nothing is renamed
 */
export async function renameWithRetries(
  from: string,
  to: string,
  check?: () => Promise<void>,
): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    await check?.();
    try {
      await rename(from, to);
      return;
    } catch (error) {
      const isInUse = process.platform === 'win32' && IN_USE_CODES.includes(errorCode(error) ?? '');
      if (!isInUse || attempt === RENAME_ATTEMPTS) throw error;
    }
    await new Promise((resume) => setTimeout(resume, RENAME_RETRY_MS));
  }
}

interface ReplaceFileOptions {
  /**
   * Permissions for the new file.
   *
   * @defaultValue 0o600
   */
  readonly mode?: number;
  /**
   * Waits until both the content and its name are on disk. Without that, a power failure can leave
   * the old content, or an empty file.
   *
   * @defaultValue true
   */
  readonly sync?: boolean;
  /** Called just before the file is replaced. If it rejects, the file is left untouched. */
  readonly check?: () => Promise<void>;
}

/**
 * Writes a file atomically, so a crash leaves either the old content or the new. File system errors
 * are passed on.
 *
 * It replaces a symlink instead of following it, unless you call {@link resolveLinks} first.
 *
 * `write-file-atomic` 8 and `atomically` 2 won't do. They report success after a partial write, as
 * under `ulimit -f 8`, follow a planted symlink, and have no final check before the rename, which
 * `aep agents connect` needs to notice that an agent has changed its settings.
 */
export async function replaceFile(
  path: string,
  content: string | Uint8Array,
  { mode = 0o600, sync = true, check }: ReplaceFileOptions = {},
): Promise<void> {
  // `Math.random` is enough: the name is not a secret, and `wx` fails if the file exists.
  const tempPath = `${path}.${String(process.pid)}-${Math.random().toString(36).slice(2)}.tmp`;
  const file = await open(tempPath, 'wx', mode);
  try {
    try {
      // `open` applies the umask, so set the mode explicitly.
      await file.chmod(mode);
      await file.writeFile(content);
      if (sync) await file.sync();
    } finally {
      await file.close();
    }
    await renameWithRetries(tempPath, path, check);
  } catch (error) {
    await rm(tempPath, { force: true }).catch(() => undefined);
    throw error;
  }
  if (sync) await syncFolder(dirname(path));
}

/**
 * Whether only this user and root can access a file. Always true on Windows, which has no POSIX
 * permissions.
 */
export function isPrivate({ mode, uid }: Pick<Stats, 'mode' | 'uid'>): boolean {
  return process.getuid?.() === undefined || ((mode & 0o077) === 0 && isTrustedOwner(uid));
}

function isTrustedOwner(uid: number): boolean {
  const user = process.getuid?.();
  return user === undefined || uid === user || uid === 0;
}

const MAX_SECRET_BYTES = 1_048_576;

/**
 * Decodes the content of a text file, without its byte-order mark.
 *
 * @throws {@link CodedError} `not-utf8`
 */
export function decodeTextFile(bytes: Uint8Array, path: string): string {
  const text = ignoreErrors(() => new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  // UTF-16 without a mark, which PowerShell's `>>` appends, is valid UTF-8 that's full of NULs.
  if (text !== undefined && !text.includes('\0')) return text;
  throw new CodedError('not-utf8', `${path} isn't UTF-8 text. Save it as UTF-8`);
}

/**
 * Reads a text file or a pipe. File system errors propagate.
 *
 * @param maxBytes the size limit, 1 MiB by default
 * @throws {@link CodedError} `too-large` or `not-utf8`
 */
export function readTextFile(path: string, maxBytes: number = MAX_SECRET_BYTES): string {
  const file = openSync(path, 'r');
  try {
    const chunks: Uint8Array[] = [];
    const chunk = Buffer.allocUnsafe(65_536);
    const stats = fstatSync(file);
    // A pipe has no size, and may never end.
    for (let total = 0; Math.max(stats.size, total) <= maxBytes;) {
      // On macOS, every reader of a redirected `/dev/stdin` shares one position.
      const length = readSync(file, chunk, { position: stats.isFile() ? total : null });
      if (length === 0) return decodeTextFile(Buffer.concat(chunks), path);
      chunks.push(Buffer.from(chunk.subarray(0, length)));
      total += length;
    }
    throw new CodedError('too-large', `${path} is larger than ${String(maxBytes)} bytes`);
  } finally {
    closeSync(file);
  }
}

/**
 * Like {@link readTextFile}, for a file that's read more than once. A pipe would be empty the
 * second time, or block.
 *
 * @throws {@link CodedError} `not-a-file`, `too-large` or `not-utf8`
 */
export function readRegularTextFile(path: string, maxBytes?: number): string {
  checkIsFile(statSync(path), path);
  return readTextFile(path, maxBytes);
}

function checkIsFile(stats: Stats, path: string): void {
  if (stats.isFile()) return;
  const reason = stats.isDirectory()
    ? 'a folder'
    : 'a pipe or device. Save the text in a regular file';
  throw new CodedError('not-a-file', `${path} is not a file, but ${reason}`);
}

/**
 * Reads a file in which aepkit keeps secrets of its own. File system errors propagate.
 *
 * @param maxBytes the size limit, 1 MiB by default
 * @throws {@link CodedError} `not-a-file`, `wrong-owner`, `not-private` or `too-large` if the file
 * can't be trusted, or `not-utf8`
 */
export async function readPrivateFile(path: string, maxBytes?: number): Promise<string> {
  return decodeTextFile(await readPrivateBytes(path, maxBytes), path);
}

/** Like {@link readPrivateFile}, for a process whose event loop has stopped. */
export function readPrivateFileSync(path: string, maxBytes: number = MAX_SECRET_BYTES): string {
  return decodeTextFile(readGuardedFileSync(path, maxBytes, isPrivate), path);
}

/** Like {@link readPrivateFile}, but doesn't decode. */
export function readPrivateBytes(
  path: string,
  maxBytes: number = MAX_SECRET_BYTES,
): Promise<Uint8Array> {
  return readGuardedFile(path, maxBytes, isPrivate);
}

/**
 * Reads a secret from a file that an operator has named. Unlike {@link readPrivateFile}, it also
 * accepts one that belongs to root and that its group can read, which is how Kubernetes mounts a
 * Secret. PostgreSQL has the same rule for its key.
 */
export async function readSecretFile(path: string): Promise<string> {
  const isSharedByRoot = ({ mode, uid }: Stats): boolean => uid === 0 && (mode & 0o037) === 0;
  const isGuarded = (stats: Stats): boolean => isPrivate(stats) || isSharedByRoot(stats);
  return decodeTextFile(await readGuardedFile(path, MAX_SECRET_BYTES, isGuarded), path);
}

/**
 * Like {@link readSecretFile}, but whatever the file's mode and encoding. Use it only to find out
 * which lines are gone, and grant nothing by what it returns.
 */
export async function readExposedFile(path: string): Promise<string> {
  return (await readGuardedFile(path, MAX_SECRET_BYTES, () => true)).toString();
}

function readGuardedFile(...args: Parameters<typeof readGuardedFileSync>): Promise<Buffer> {
  return new Promise((resolve) => resolve(readGuardedFileSync(...args)));
}

function readGuardedFileSync(
  path: string,
  maxBytes: number,
  isGuarded: (stats: Stats) => boolean,
): Buffer {
  // Read synchronously, because starting the thread pool would cost each hook command 4 ms.
  // `O_NONBLOCK` keeps a pipe from blocking; on Windows, it's undefined and acts as 0.
  const file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const stats = fstatSync(file);
    checkIsFile(stats, path);
    if (!isTrustedOwner(stats.uid)) {
      throw new CodedError(
        'wrong-owner',
        `${path} belongs to another user. Run as that user, or use a file of your own`,
      );
    }
    if (!isGuarded(stats)) {
      // With mode 600, this user could no longer read a file of root's.
      const remedy =
        stats.uid === process.getuid?.()
          ? `Run: chmod 600 ${path}`
          : "Give it this user's group and the mode 0440. In Kubernetes, set fsGroup and defaultMode";
      throw new CodedError('not-private', `other users can read ${path}. ${remedy}`);
    }
    if (stats.size > maxBytes) {
      throw new CodedError('too-large', `${path} is larger than ${String(maxBytes)} bytes`);
    }
    return readFileSync(file);
  } finally {
    closeSync(file);
  }
}

/** Flushes a file's content to disk. File system errors are passed on. */
export async function syncFile(path: string): Promise<void> {
  // Windows only flushes a file that's open for writing. Elsewhere, it may be read-only.
  const file = await open(path, process.platform === 'win32' ? 'r+' : 'r');
  await file.sync().finally(() => file.close());
}

/** Flushes a folder's entries to disk, or does nothing where that isn't supported. */
export async function syncFolder(path: string): Promise<void> {
  try {
    const folder = await open(path, 'r');
    await folder.sync().finally(() => folder.close());
  } catch (error) {
    if (!NO_FOLDER_SYNC_CODES.includes(errorCode(error) ?? '')) throw error;
  }
}

/**
 * Replaces a leading `~` by the home folder. A shell does that too, but not in a settings file, in
 * quotes, after `--flag=`, or on Windows.
 */
export function expandHome(path: string, home?: string): string {
  const tilde = process.platform === 'win32' ? /^~(?:[\\/]|$)/ : /^~(?:\/|$)/;
  return tilde.test(path) ? join(home ?? homedir(), path.slice(2)) : path;
}

/**
 * Returns where hook commands and local emitters look for a user's monitor.
 *
 * @param data a custom data folder, if there is one
 */
export function resolveHookFolder(data: string | undefined, home?: string): string {
  return data
    ? resolve(expandHome(data, home), 'hook')
    : join(home ?? homedir(), '.local', 'share', 'aepkit', 'hook');
}
