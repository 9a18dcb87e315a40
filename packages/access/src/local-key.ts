// Each endpoint leaves a key in its user's state folder, filed under its address. That's how the
// user's commands can read a server whose data folder they don't know, or that has none.
import { createHmac, randomUUID } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';

import { ownString } from '@aepkit/utils';
import { makeFolder } from '@aepkit/utils/files';

import { type OwnerToken, readOwnerToken } from './owner-token.js';

/** Where an endpoint proves that it has the key: `GET` with a `nonce` returns `{ proof }`. */
export const KEY_PROOF_PATH = '/local-key/proof';

const FOLDER_NAME = 'servers';
const PROOF_TIMEOUT_MS = 10_000;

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
export function writeLocalKey(stateFolder: string, key: OwnerToken): string {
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
    if (key === undefined) continue;
    // With TLS, keep the host name: the certificate may be for that name only.
    const address =
      url.protocol === 'https:' ? url : new URL(new URL(key.url).origin + url.pathname);
    if (await hasKey(address, key.token, fetch)) return { url: address.href, token: key.token };
  }
  return undefined;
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

function filePrefix({ port, protocol }: URL): string {
  return `${port || (protocol === 'https:' ? 443 : 80)}-`;
}
