// Each endpoint leaves a key in its user's state folder, filed under its address. That's how the
// user's commands can read a server whose data folder they don't know, or that has none, and
// tell whether a change to a token file reaches any server.
import { createHmac, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';

import { ignoreErrors, own, ownString } from '@aepkit/utils';
import { makeFolder, readPrivateFile } from '@aepkit/utils/files';

import { isLoopbackHost } from './host.js';
import { type OwnerToken, readOwnerToken } from './owner-token.js';

/** Where an endpoint proves that it has the key: `GET` with a `nonce` returns `{ proof }`. */
export const KEY_PROOF_PATH = '/local-key/proof';

const FOLDER_NAME = 'servers';
const PROOF_TIMEOUT_MS = 10_000;
const PROBE_TIMEOUT_MS = 1000;
const MAX_BYTES = 4096;

/** One of the user's endpoints. */
export interface RunningServer {
  readonly url: string;
  /** An absolute path. It's null if the endpoint has none, and undefined if its key doesn't say. */
  readonly tokenFile: string | null | undefined;
}

/** Must not follow redirects, or use a proxy. */
type Fetch = (
  address: string,
  init: { method: 'GET'; headers: Record<string, string>; signal: AbortSignal },
) => Promise<{ json(): Promise<unknown> }>;

export function createKeyProof(key: string, nonce: string): string {
  return createHmac('sha256', key).update(nonce).digest('hex');
}

/**
 * Writes an endpoint's key, in place of any that a crash left for its address, and returns the
 * file. It's synchronous, so that the endpoint refuses no reader before the key can be found.
 */
export function writeLocalKey(stateFolder: string, key: OwnerToken & RunningServer): string {
  const url = new URL(key.url);
  const folder = join(stateFolder, FOLDER_NAME);
  const file = join(folder, filePrefix(url) + url.hostname.replace(/[^\w.]/g, '_'));
  makeFolder(folder);
  rmSync(file, { force: true });
  writeFileSync(file, `${JSON.stringify(key)}\n`, { flag: 'wx', mode: 0o600 });
  return file;
}

/**
 * Returns the key for a URL, if whatever listens there proves that it has that key already. After a
 * crash, it could be another user's program. Send the key only to the returned `url`, because
 * `localhost` may resolve to a different program. Never rejects.
 */
export async function findLocalKey(
  stateFolder: string,
  url: URL,
  fetch: Fetch,
): Promise<Pick<OwnerToken, 'url' | 'token'> | undefined> {
  const folder = join(stateFolder, FOLDER_NAME);
  const names = await readdir(folder).catch(() => []);
  for (const name of names.filter((each) => each.startsWith(filePrefix(url)))) {
    // A sandbox can hide the process, and the proof says more than its id.
    const key = await readOwnerToken(join(folder, name), { url, isRunning: true });
    if (key === undefined || !isLoopbackHost(new URL(key.url).hostname)) continue;
    // With TLS, keep the host name: the certificate may be for that name only.
    const address =
      url.protocol === 'https:' ? url : new URL(new URL(key.url).origin + url.pathname);
    if (await hasKey(address, key.token, fetch)) return { url: address.href, token: key.token };
  }
  return undefined;
}

/** Lists the endpoints that have left a key and are still running. Never rejects. */
export async function listRunningServers(stateFolder: string): Promise<RunningServer[]> {
  const folder = join(stateFolder, FOLDER_NAME);
  const names = await readdir(folder).catch(() => []);
  const servers = names.map(async (name) => {
    const url = await findRunningUrl(join(folder, name));
    if (url === undefined) return [];
    const text = await readPrivateFile(join(folder, name), MAX_BYTES).catch(() => '');
    const key = ignoreErrors((): unknown => JSON.parse(text));
    return [
      { url, tokenFile: own(key, 'tokenFile') === null ? null : ownString(key, 'tokenFile') },
    ];
  });
  return (await Promise.all(servers)).flat();
}

/** Returns the URL in a key or owner token file, unless its endpoint has crashed. Never rejects. */
export async function findRunningUrl(file: string): Promise<string | undefined> {
  const owner = await readOwnerToken(file);
  if (owner === undefined) return undefined;
  // A live process id proves little: in a container, every start gets the same one.
  const url = new URL(owner.url);
  const socket = connect(toPort(url), url.hostname.replace(/[[\]]/g, ''));
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) });
    return owner.url;
  } catch {
    return undefined;
  } finally {
    socket.destroy();
  }
}

async function hasKey(url: URL, key: string, fetch: Fetch): Promise<boolean> {
  const nonce = randomUUID();
  try {
    const response = await fetch(`${url.origin}${KEY_PROOF_PATH}?nonce=${nonce}`, {
      method: 'GET',
      headers: {},
      signal: AbortSignal.timeout(PROOF_TIMEOUT_MS),
    });
    return ownString(await response.json(), 'proof') === createKeyProof(key, nonce);
  } catch {
    return false;
  }
}

function filePrefix(url: URL): string {
  return `${toPort(url)}-`;
}

function toPort({ port, protocol }: URL): number {
  return Number(port || (protocol === 'https:' ? 443 : 80));
}
