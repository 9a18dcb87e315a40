// `@aepkit/access/token-store`: reads and edits a token file on disk.
import { randomBytes } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';

import { CodedError, errorMessage } from '@aepkit/utils';
import { errorCode, readSecretFile, replaceFile, resolveLinks } from '@aepkit/utils/files';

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
 */
export type TokenStoreErrorCode = 'unusable-file' | 'locked' | 'name-taken' | 'unknown-name';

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
 * Removes a token from a file, leaving other lines untouched. Returns the new number of tokens.
 *
 * @throws {@link TokenStoreError} if the name is unknown, or the file is locked or unusable
 */
export function removeToken(file: string, name: string): Promise<number> {
  return changeTokenFile(file, ({ text, entries }) => {
    if (!entries.some((entry) => entry.name === name)) {
      throw new TokenStoreError('unknown-name', 'no token has this name');
    }
    const otherLines = text.split('\n').filter((line) => parseTokenFile(line)[0]?.name !== name);
    return entries.length === 1 ? withLine(otherLines, NO_TOKENS_LINE) : otherLines.join('\n');
  });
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
    await replaceFile(file, text, { sync: true });
    return entries.length;
  } finally {
    await rm(lock, { force: true });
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
