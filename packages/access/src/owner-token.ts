import { hash } from 'node:crypto';
import { lstat, rm, unlink, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';

import { ignoreErrors, ownString } from '@aepkit/utils';
import {
  decodeTextFile,
  isPrivate,
  orMissing,
  readPrivateBytes,
  readPrivateFile,
  replaceFile,
} from '@aepkit/utils/files';
import { readProcessStat } from '@aepkit/utils/proc';

import { createSecret } from './secrets.js';

/** The owner token of a running endpoint. */
export interface OwnerToken {
  /** Base URL of the endpoint. Send the token to this address only. */
  readonly url: string;
  /**
   * The token in the file can only emit and observe, while the one from {@link proveOwner} has
   * every right. Both change each time the endpoint starts.
   */
  readonly token: string;
  /** The endpoint's process id. */
  readonly pid: number;
  /** The `AEP_TOKEN` that the endpoint was started with, as `sha256:` and its hash. */
  readonly tokenSetting?: string;
}

/** Where an endpoint exchanges a write proof for the full owner token. */
export const WRITE_PROOF_PATH = '/write-proof';
/** The header that carries a write proof's secret. */
export const WRITE_PROOF_HEADER = 'aep-write-proof';

const FILE_NAME = 'owner-token';
const MAX_BYTES = 4096;
const PROOF_TIMEOUT_MS = 10_000;

/** Returns the path of the owner token file in a collector's data folder. */
export function ownerTokenFile(folder: string): string {
  return join(folder, FILE_NAME);
}

/** Returns whether the endpoint was started with this token, as in `AEP_TOKEN`. */
export function isTokenSetting({ tokenSetting }: OwnerToken, token: string): boolean {
  return [token, `sha256:${hash('sha256', token)}`].includes(tokenSetting ?? '');
}

/** Replaces a wildcard address in a URL with the matching loopback address. */
export function localUrl(url: string): string {
  return url.replace('//0.0.0.0:', '//127.0.0.1:').replace('//[::]:', '//[::1]:');
}

/**
 * Writes the private token file for an endpoint that has just started, replacing the one from any
 * earlier run.
 *
 * @throws Error if writing fails, or if a file that isn't named `owner-token` has other content or
 * is readable by other users
 */
export async function writeOwnerToken(file: string, owner: OwnerToken): Promise<void> {
  // A relay takes the path from a setting, and a wrong one must not destroy an unrelated file.
  if (basename(file) !== FILE_NAME) {
    const bytes = (await orMissing(readPrivateBytes(file, MAX_BYTES))) ?? new Uint8Array();
    // A power cut can leave a file empty, or full of zeros.
    const isBlank = bytes.every((byte) => byte === 0);
    if (
      !isBlank &&
      ignoreErrors(() => parseOwnerToken(decodeTextFile(bytes, file))) === undefined
    ) {
      throw new Error('an unrelated file already has this name. Move it, or choose another path');
    }
  }
  // The token dies with its endpoint, so it needn't survive a power failure.
  await replaceFile(file, `${JSON.stringify(owner)}\n`, { sync: false });
}

/**
 * Removes the file if it still belongs to this endpoint. Never rejects: the token is worthless
 * without its endpoint.
 */
export async function removeOwnerToken(file: string, token: string): Promise<void> {
  const owner = parseOwnerToken(await readPrivateFile(file, MAX_BYTES).catch(() => ''));
  if (owner?.token === token) await rm(file, { force: true }).catch(() => undefined);
}

/**
 * Reads the token file on behalf of one of the owner's clients. Returns `undefined` if the file is
 * missing or readable by other users, if its process has exited, or if it belongs to another `url`.
 *
 * Use the returned `url`, because `localhost` may resolve to a different program. A sandbox can
 * hide the process, so set `isRunning` to skip that check if you have other proof.
 * @example
 * ```ts
 * const owner = await readOwnerToken(ownerTokenFile(folder), { url: 'http://localhost:8787' });
 * if (owner !== undefined) {
 *   const headers = { authorization: `Bearer ${owner.token}` };
 *   await fetch(new URL('/api/sessions', owner.url), { headers });
 * }
 * ```
 */
export async function readOwnerToken(
  file: string,
  { url, isRunning = false }: { readonly url?: string | URL; readonly isRunning?: boolean } = {},
): Promise<OwnerToken | undefined> {
  const owner = parseOwnerToken(await readPrivateFile(file, MAX_BYTES).catch(() => ''));
  if (owner === undefined) return undefined;
  if (!isRunning && !isAlive(owner.pid)) return undefined;
  return url === undefined || isSameEndpoint(url, owner.url) ? owner : undefined;
}

function isAlive(pid: number): boolean {
  // Until its parent reaps it, a killed process still takes signals, although its port is free.
  if (ignoreErrors(() => readProcessStat(pid).hasExited) === true) return false;
  // Signal 0 fails if the process has exited, or if its pid now belongs to another user.
  return ignoreErrors(() => process.kill(pid, 0)) === true;
}

export interface ProveOwnerOptions {
  /** The address to connect to, if the endpoint's certificate is only valid for that name. */
  readonly url?: string | undefined;
  /**
   * Sends the request. Must not follow redirects.
   * @defaultValue the global `fetch`
   */
  readonly fetch?: (
    address: string,
    init: { method: 'POST'; headers: Record<string, string>; signal: AbortSignal },
  ) => Promise<{ json(): Promise<unknown> }>;
}

/**
 * Like {@link readOwnerToken}, but returns the token with full rights, which is never written to a
 * file. To get it, this process proves that it can write next to `file`. Agent sandboxes allow
 * reading there, but not writing.
 *
 * Returns `undefined` if no endpoint is running, if this process cannot write there, or if the
 * endpoint does not accept the proof within 10 seconds. Never rejects.
 */
export async function proveOwner(
  file: string,
  { url, fetch = fetchWithoutRedirects }: ProveOwnerOptions = {},
): Promise<OwnerToken | undefined> {
  const owner = await readOwnerToken(file, url === undefined ? {} : { url });
  if (owner === undefined) return undefined;

  const secret = createSecret();
  const proof = proofFile(file, secret);
  try {
    // An empty file fits even on a full disk, when the owner most needs to delete data.
    await writeFile(proof, '', { flag: 'wx', mode: 0o600 });
    const response = await fetch(new URL(WRITE_PROOF_PATH, url ?? owner.url).href, {
      method: 'POST',
      headers: { authorization: `Bearer ${owner.token}`, [WRITE_PROOF_HEADER]: secret },
      signal: AbortSignal.timeout(PROOF_TIMEOUT_MS),
    });
    const token = ownString(await response.json(), 'token');
    return token === undefined ? undefined : { ...owner, token };
  } catch {
    return undefined;
  } finally {
    await rm(proof, { force: true }).catch(() => undefined);
  }
}

const fetchWithoutRedirects: NonNullable<ProveOwnerOptions['fetch']> = (address, init) =>
  fetch(address, { ...init, redirect: 'error' });

/**
 * Returns whether the sender of a secret has created the matching proof next to `file`. The proof
 * is deleted, so it can only be used once. Never rejects.
 */
export async function takeWriteProof(file: string, secret: string): Promise<boolean> {
  const proof = proofFile(file, secret);
  try {
    const stats = await lstat(proof);
    if (!stats.isFile() || stats.size > 0 || !isPrivate(stats)) return false;
    await unlink(proof);
    return true;
  } catch {
    return false;
  }
}

/** Only the secret's hash is in the name, so watching the folder reveals nothing. */
function proofFile(file: string, secret: string): string {
  return `${file}.${hash('sha256', secret)}`;
}

function parseOwnerToken(text: string): OwnerToken | undefined {
  const { url, token, pid, tokenSetting } =
    ignoreErrors(() => JSON.parse(text) as Record<string, unknown> | null) ?? {};
  if (typeof url !== 'string' || !URL.canParse(url) || !/^https?:$/.test(new URL(url).protocol)) {
    return undefined;
  }
  if (typeof token !== 'string' || !/^(?:aepk_)?[\w-]{43}$/.test(token)) return undefined;
  if (typeof pid !== 'number' || !Number.isSafeInteger(pid) || pid < 1) return undefined;
  return { url, token, pid, ...(typeof tokenSetting === 'string' && { tokenSetting }) };
}

function isSameEndpoint(expected: string | URL, actual: string): boolean {
  const actualUrl = new URL(actual);
  if (!URL.canParse(String(expected))) return false;
  const expectedUrl = new URL(expected);
  if (
    expectedUrl.hostname === 'localhost' &&
    /^(?:127(?:\.\d+){3}|\[::1\])$/.test(actualUrl.hostname)
  ) {
    expectedUrl.hostname = actualUrl.hostname;
  }
  return expectedUrl.origin === actualUrl.origin;
}
