import { dirname } from 'node:path';

import { createOwnerToken, localUrl, removeOwnerToken, writeOwnerToken } from '@aepkit/endpoint/owner-token';
import { makeFolder } from '@aepkit/spool/files';

import { hookKeyFile, hookProof, isSameProof } from './proof.js';

/** The secrets by which hook commands recognise this collector. */
export interface HookKeys {
  /** Returns the answer to the `ask` of a hook command, or `undefined` if the sender does not know a secret or means another port. */
  answer(ask: string, host: string): string | undefined;
  /** Writes the key where the hook commands of this user look for it. Rejects if the file cannot be written. */
  write(url: string): Promise<void>;
  /** Removes the file. Never rejects. */
  remove(): Promise<void>;
}

/**
 * Creates the key of this run.
 *
 * @param tokens returns the hashes of the access tokens, for hook commands that cannot read the key
 */
export function createHookKeys(tokens: () => readonly string[], publicUrls: readonly string[]): HookKeys {
  const key = createOwnerToken();
  const ports = new Set(publicUrls.map((url) => new URL(url).port));
  let file: string | undefined;
  return {
    answer(ask, host) {
      const nonce = /^([0-9A-Z]{26}) /.exec(ask)?.[1];
      if (nonce === undefined || !URL.canParse(`http://${host}`) || !ports.has(new URL(`http://${host}`).port)) return undefined;
      return [key, ...tokens()].map((secret) => hookProof({ secret, host, nonce })).find((proof) => isSameProof(proof.ask, ask))?.answer;
    },
    async write(address) {
      // Hook commands connect to exactly this address: another user may listen on the same port of another address, such as [::1].
      const url = new URL(localUrl(address));
      ports.add(url.port);
      const place = hookKeyFile(url);
      makeFolder(dirname(place));
      await writeOwnerToken(place, { url: url.origin, token: key, pid: process.pid });
      file = place;
    },
    async remove() {
      if (file !== undefined) await removeOwnerToken(file, key);
    },
  };
}
