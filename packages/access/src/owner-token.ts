import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';

import { ignoreErrors } from '@aepkit/utils';
import { orMissing, readPrivateFile, replaceFile } from '@aepkit/utils/files';

/** Token of the owner of a running endpoint. */
export interface OwnerToken {
  /** Base URL of the endpoint. Send the token to this address only. */
  readonly url: string;
  /** Has all rights. Each start of the endpoint creates a new one. */
  readonly token: string;
  /** Process of the endpoint. */
  readonly pid: number;
}

const MAX_BYTES = 4096;

/** Returns the file with the owner's token in the data folder of a collector. */
export function ownerTokenFile(folder: string): string {
  return join(folder, 'owner-token');
}

/**
 * Returns the URL for this machine. An endpoint that listens on all addresses is also on loopback.
 */
export function localUrl(url: string): string {
  return url.replace('//0.0.0.0:', '//127.0.0.1:').replace('//[::]:', '//[::1]:');
}

/** Returns a new token with 256 random bits. */
export function createOwnerToken(): string {
  return randomBytes(32).toString('base64url');
}

/**
 * Writes the file of an endpoint that has started, readable by its owner only. It replaces the file
 * of an earlier run.
 *
 * Rejects if a file with this name exists and is not a token file, or is readable by other users.
 * Also rejects with the errors of the file system.
 */
export async function writeOwnerToken(file: string, owner: OwnerToken): Promise<void> {
  const old = await orMissing(readPrivateFile(file, MAX_BYTES));
  // A relay takes the path from its setting `owner-token`. A wrong path must not destroy an
  // unrelated file.
  if (old !== undefined && parse(old) === undefined) {
    throw new Error('another kind of file has this name. Move it away, or name another file');
  }
  await replaceFile(file, `${JSON.stringify(owner)}\n`);
}

/**
 * Removes the file if it still belongs to this endpoint. Never rejects: the token is worthless
 * without its endpoint.
 */
export async function removeOwnerToken(file: string, token: string): Promise<void> {
  const owner = parse(await readPrivateFile(file, MAX_BYTES).catch(() => ''));
  if (owner?.token === token) await rm(file, { force: true }).catch(() => undefined);
}

/**
 * Reads the file for a client of the owner. Returns `undefined` if there is none, if other users
 * can read it, if its process has ended, or if it belongs to another `url`.
 *
 * Use the `url` of the result, because `localhost` may lead to a different program.
 *
 * @example
 * const owner = await readOwnerToken(ownerTokenFile(folder), { url: 'http://localhost:8787' });
 * if (owner !== undefined) {
 *   const headers = { authorization: `Bearer ${owner.token}` };
 *   await fetch(new URL('/api/sessions', owner.url), { headers });
 * }
 */
export async function readOwnerToken(
  file: string,
  { url }: { readonly url?: string | URL } = {},
): Promise<OwnerToken | undefined> {
  const owner = parse(await readPrivateFile(file, MAX_BYTES).catch(() => ''));
  // Signal 0 only checks that the process exists. It also fails if a process of another user now
  // has this pid. In both cases the endpoint has ended.
  if (owner === undefined || !ignoreErrors(() => process.kill(owner.pid, 0))) return undefined;
  return url === undefined || isSameEndpoint(url, owner.url) ? owner : undefined;
}

function parse(text: string): OwnerToken | undefined {
  const { url, token, pid } =
    ignoreErrors(() => JSON.parse(text) as Record<string, unknown> | null) ?? {};
  if (typeof url !== 'string' || !URL.canParse(url) || !/^https?:$/.test(new URL(url).protocol)) {
    return undefined;
  }
  // 256 bits are 43 characters in base64url.
  if (typeof token !== 'string' || !/^[\w-]{43}$/.test(token)) return undefined;
  if (typeof pid !== 'number' || !Number.isSafeInteger(pid) || pid < 1) return undefined;
  return { url, token, pid };
}

function isSameEndpoint(wanted: string | URL, actual: string): boolean {
  const mine = new URL(actual);
  if (!URL.canParse(String(wanted))) return false;
  const meant = new URL(wanted);
  if (meant.hostname === 'localhost' && /^(?:127(?:\.\d+){3}|\[::1\])$/.test(mine.hostname)) {
    meant.hostname = mine.hostname;
  }
  return meant.origin === mine.origin;
}
