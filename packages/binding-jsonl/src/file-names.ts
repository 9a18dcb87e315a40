import { createHash } from 'node:crypto';
import { join } from 'node:path';

import { JsonlWriteError } from './errors.js';

/** File extension of an active log. */
export const LOG_EXTENSION = '.jsonl';

/**
 * File name for Events without a session. `encodeName` never returns it, because `%ag` is not a
 * valid escape.
 */
export const AGENT_LOG_NAME = '%agent.jsonl';

/**
 * Returns the log path for an Event: `{root}/{agent}/{session}.jsonl`, or
 * `{root}/{agent}/%agent.jsonl` if it has no session. Ids are escaped, so they can't point outside
 * `root` (AEP-0003 §3.1, §9.6).
 *
 * Different ids never share a file, even on a case-insensitive file system.
 *
 * @throws {@link JsonlWriteError} `invalid-name` if an id is empty or contains a lone surrogate
 *
 * @example
 * ```ts
 * logPath('/var/log/agents', { agent: 'claude', session: '../x' })
 * // /var/log/agents/claude/%2e.%2fx.jsonl
 * ```
 */
export function logPath(
  root: string,
  event: { readonly agent: string; readonly session?: string | undefined },
): string {
  const name =
    event.session === undefined ? AGENT_LOG_NAME : `${encodeName(event.session)}${LOG_EXTENSION}`;
  return join(root, encodeName(event.agent), name);
}

/**
 * Longer encoded names are replaced by a hash. File systems allow 255 characters, and the extension
 * and rotation suffix take 39.
 */
export const MAX_NAME_LENGTH = 160;
const UNSAFE = /[^\w.-]|^[.-]|\.$/gu;
/** Reserved device names on Windows, with any extension. */
const DEVICE = /^(?:con|prn|aux|nul|com[0-9]|lpt[0-9]|conin\$|conout\$)(?=\.|$)/i;
const ESCAPE = /%[0-9a-f]{2}/g;
const LETTER = /[A-Za-z]/g;
const LETTERS_PER_DIGIT = 4;
const TRAILING_ZEROS = /0+$/;
/** Neither mark is a valid escape, so no encoded id contains one. */
const CASE_MARK = '%=';
const HASH_MARK = '%+';

/**
 * Turns an untrusted id into a safe file or folder name (AEP-0003 §9.6). Different ids have
 * different names, even if the file system ignores case or normalizes Unicode:
 *
 * - `A-Z a-z 0-9 _ - .` stay as they are. Everything else is percent-encoded as UTF-8 in lowercase
 *   hex. So are a leading `.` or `-`, a trailing `.`, and the first letter of a device name on
 *   Windows.
 * - A name with capitals ends in `%=` and hex digits that mark them. Each digit covers four
 *   letters, lowest bit first. `Claude` becomes `Claude%=1`.
 * - A name longer than 160 characters is replaced by `%+` and the SHA-256 of the id. The Events in
 *   the file contain the id.
 *
 * @throws {@link JsonlWriteError} `invalid-name` for an empty id and for a lone surrogate
 */
export function encodeName(id: string): string {
  if (id === '') {
    throw new JsonlWriteError('invalid-name', 'the id is empty, so it has no file name');
  }
  if (!id.isWellFormed()) {
    throw new JsonlWriteError('invalid-name', 'the id contains a lone surrogate');
  }
  if (id.length > MAX_NAME_LENGTH) return hashName(id);
  let name = id.replace(UNSAFE, percentEncode);
  if (DEVICE.test(id)) name = percentEncode(name.charAt(0)) + name.slice(1);
  name += createCaseMark(name);
  return name.length > MAX_NAME_LENGTH ? hashName(id) : name;
}

function percentEncode(char: string): string {
  return Buffer.from(char).toString('hex').replace(/../g, '%$&');
}

/** Returns the suffix that marks capital letters, or an empty string if there are none. */
function createCaseMark(name: string): string {
  const letters = name.replace(ESCAPE, '').match(LETTER) ?? [];
  let digits = '';
  for (let start = 0; start < letters.length; start += LETTERS_PER_DIGIT) {
    digits += capitalBits(letters.slice(start, start + LETTERS_PER_DIGIT)).toString(16);
  }
  const mask = digits.replace(TRAILING_ZEROS, '');
  return mask === '' ? '' : `${CASE_MARK}${mask}`;
}

/** Sets a bit for each capital letter, lowest bit first. */
function capitalBits(letters: readonly string[]): number {
  let bits = 0;
  for (const [index, letter] of letters.entries()) {
    if (letter === letter.toUpperCase()) bits += 2 ** index;
  }
  return bits;
}

function hashName(id: string): string {
  return `${HASH_MARK}${createHash('sha256').update(id, 'utf8').digest('hex')}`;
}

/** Compressed files, which a follower cannot read. */
const COMPRESSED = /\.(?:gz|bz2|xz|zst|lz4|br|zip|tgz)$/i;

/** Returns the name that a file had before it was compressed, or its own if it isn't. */
export function uncompressedName(name: string): string {
  return name.replace(COMPRESSED, '');
}

/**
 * Returns the path for a rotated file: `{path}.{time}-{suffix}`. The time is UTC, so names sort by
 * age. The suffix makes the name unique, because a rename replaces an existing file.
 */
export function rotatedPath(path: string, nowMs: number, suffix: string): string {
  const stamp = new Date(nowMs).toISOString().replaceAll(/[-:.]/g, '');
  return `${path}.${stamp}-${suffix}`;
}

/**
 * Whether a name looks like a rotated file of the log `base`: it starts with `base` and a dot or
 * hyphen, and isn't compressed. This covers our own rotation and common rotation tools (`log.1`,
 * `log-20260131`). With `.jsonl` after `base`, it's another log or one of its rotated files.
 */
export function isRotatedName(name: string, base: string): boolean {
  return (
    (name.startsWith(`${base}.`) || name.startsWith(`${base}-`)) &&
    !name.includes(LOG_EXTENSION, base.length) &&
    !COMPRESSED.test(name)
  );
}
