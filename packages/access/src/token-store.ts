// Reads and edits a token file on disk.
import { randomBytes } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { CodedError, errorMessage } from '@aepkit/utils';
import {
  errorCode,
  readSecretFile,
  replaceFile,
  resolveLinks,
  syncFolder,
} from '@aepkit/utils/files';

import { NO_TOKENS_LINE, parseTokenFile, tokenLine } from './token-file.js';
import type { TokenEntry } from './tokens.js';

const LOCK_TIMEOUT_MS = 10_000;
const LOCK_RETRY_MS = 50;

/**
 * Why a token file couldn't be read or changed.
 *
 * - `unusable-file`: the file is invalid, unreadable or not private. See `cause`.
 * - `locked`: another process has held the lock for 10 seconds, or died holding it.
 * - `name-taken`: a token with this name already exists.
 * - `unknown-name`: no token has this name.
 * - `not-rotated`: only one token has this name, so there's no old one to remove.
 */
export type TokenStoreErrorCode =
  'unusable-file' | 'locked' | 'name-taken' | 'unknown-name' | 'not-rotated';

/** Thrown if a token file cannot be read or changed. */
export class TokenStoreError extends CodedError<TokenStoreErrorCode> {
  override readonly name = 'TokenStoreError';
}

/** Creates a random token. Its prefix lets redaction recognize it as a secret. */
export function createToken(): string {
  return `aep_${randomBytes(32).toString('hex')}`;
}

/**
 * Returns a token file's entries, or none if the file is missing.
 *
 * @throws {@link TokenStoreError} if the file is unusable
 */
export async function listTokens(file: string): Promise<readonly TokenEntry[]> {
  return (await readTokenFile(file)).entries;
}

/**
 * Adds a token's hash to a file, whose folder must exist. Returns the new number of tokens.
 *
 * @throws {@link TokenStoreError} if the name is taken, or the file is locked or unusable
 * @throws AccessConfigError if the entry is invalid
 */
export async function addToken(file: string, entry: TokenEntry): Promise<number> {
  const line = tokenLine(entry);
  return await changeTokenFile(file, ({ text, entries }) => {
    if (entries.some(({ name }) => name === entry.name)) {
      throw new TokenStoreError('name-taken', `a token named ${entry.name} already exists`);
    }
    const otherLines = text.split('\n').filter((other) => other !== NO_TOKENS_LINE);
    return withLine(otherLines, line);
  });
}

/**
 * Adds another token under an existing name, so that its sender can switch over while the old one
 * still works. Returns the new number of tokens.
 *
 * @param renew gets the name's newest entry, and returns the one to add
 * @throws {@link TokenStoreError} if the name is unknown, or the file is locked or unusable
 * @throws AccessConfigError if the entry is invalid
 * @example
 * ```ts
 * await rotateToken(file, 'ci', (current) => ({ ...current, token }));
 * await removeToken(file, 'ci', { keepNewest: true }); // once the sender has switched
 * ```
 */
export function rotateToken(
  file: string,
  name: string,
  renew: (current: TokenEntry) => Omit<TokenEntry, 'name'>,
): Promise<number> {
  return changeTokenFile(file, ({ text, entries }) =>
    withLine([text], tokenLine({ ...renew(findNewest(entries, name, file)), name })),
  );
}

/**
 * Removes a name's tokens from a file, leaving other lines untouched. With `keepNewest`, the last
 * one stays. Returns the new number of tokens.
 *
 * @throws {@link TokenStoreError} if there's nothing to remove, or the file is locked or unusable
 */
export function removeToken(
  file: string,
  name: string,
  { keepNewest = false }: { readonly keepNewest?: boolean | undefined } = {},
): Promise<number> {
  return changeTokenFile(file, ({ text, entries }) => {
    const newest = findNewest(entries, name, file);
    const isRemoved = (entry: TokenEntry | undefined): boolean =>
      entry?.name === name && !(keepNewest && entry.token === newest.token);
    if (!entries.some(isRemoved)) {
      throw new TokenStoreError('not-rotated', `${name} has only one token, so none is old`);
    }
    const otherLines = text.split('\n').filter((line) => !isRemoved(parseTokenFile(line)[0]));
    return entries.every(isRemoved) ? withLine(otherLines, NO_TOKENS_LINE) : otherLines.join('\n');
  });
}

function findNewest(entries: readonly TokenEntry[], name: string, file: string): TokenEntry {
  const newest = entries.findLast((entry) => entry.name === name);
  if (newest === undefined) {
    throw new TokenStoreError('unknown-name', `no token has this name in ${file}`);
  }
  return newest;
}

function withLine(lines: readonly string[], line: string): string {
  return `${lines.join('\n').trimEnd()}\n${line}\n`.trimStart();
}

interface TokenFile {
  readonly text: string;
  readonly entries: readonly TokenEntry[];
}

async function readTokenFile(file: string): Promise<TokenFile> {
  try {
    const text = await readSecretFile(file);
    return { text, entries: parseTokenFile(text) };
  } catch (cause) {
    if (errorCode(cause) === 'ENOENT') return { text: '', entries: [] };
    throw unusableFile(file, cause);
  }
}

function unusableFile(file: string, cause: unknown): TokenStoreError {
  const message = `cannot use ${file}: ${errorMessage(cause)}`;
  return new TokenStoreError('unusable-file', message, { cause });
}

/** Without the lock, a process could write back a token that another one has just removed. */
async function changeTokenFile(
  path: string,
  change: (content: TokenFile) => string,
): Promise<number> {
  // Replacing a link would leave a removed token valid for a server that reads its target.
  const file = await resolveLinks(path).catch((cause: unknown) => {
    throw unusableFile(path, cause);
  });
  const lock = `${file}.lock`;
  await acquireLock(lock);
  try {
    const text = change(await readTokenFile(file));
    const entries = parseTokenFile(text);
    await replaceFile(file, text);
    return entries.length;
  } finally {
    await rm(lock, { force: true });
    // A lock that came back after a power failure would block the next revocation.
    await syncFolder(dirname(file));
  }
}

async function acquireLock(lock: string): Promise<void> {
  for (let waitedMs = 0; waitedMs <= LOCK_TIMEOUT_MS; waitedMs += LOCK_RETRY_MS) {
    try {
      await writeFile(lock, '', { flag: 'wx', mode: 0o600 });
      return;
    } catch (error) {
      if (errorCode(error) !== 'EEXIST') throw error;
    }
    await sleep(LOCK_RETRY_MS);
  }
  const message = `another command is changing the tokens. If none is running, delete ${lock}`;
  throw new TokenStoreError('locked', message);
}
