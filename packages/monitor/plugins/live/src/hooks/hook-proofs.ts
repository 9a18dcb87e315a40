import { dirname } from 'node:path';

import { createSecret } from '@aepkit/access';
import { localUrl, removeOwnerToken, writeOwnerToken } from '@aepkit/access/owner-token';
import {
  createHookProof,
  folderHookKeyFile,
  hookKeyFile,
  isSameProof,
} from '@aepkit/hook-client/protocol';
import { makeFolder } from '@aepkit/utils/files';

/**
 * With its prefix, the key then has 43 characters. Hook commands that an earlier version has
 * installed accept no other length.
 */
const HOOK_KEY_BYTES = 28;

/** Proves to hook commands that their collector listens on a port, before they send calls there. */
export interface HookProofs {
  /**
   * Returns the response to the challenge of a hook command. Undefined if the challenge proves no
   * secret, or if the port in `host` is not one of this collector.
   */
  respond(challenge: string, host: string, connection?: object): string | undefined;
  /**
   * Returns whether a challenge on this connection has proved the hook key. Only the owner can read
   * that key, and hook commands send their call on the connection of their challenge.
   */
  isHook(connection: object): boolean;
  /**
   * Writes the hook key where the hook commands of this user look for it. Rejects if the file
   * cannot be written.
   *
   * @param folders hook folders without a socket, which get the key in its place
   */
  writeHookKey(address: string, folders?: readonly string[]): Promise<void>;
  /** Removes the files. Never rejects. */
  removeHookKey(): Promise<void>;
}

/**
 * Creates {@link HookProofs} with a new hook key: the secret by which hook commands recognise this
 * collector while it runs. See `createHookProof` in `@aepkit/hook-client`.
 *
 * @param tokenHashes returns the hashes of the access tokens, for hook commands that cannot read
 *   the hook key
 */
export function createHookProofs(
  tokenHashes: () => readonly string[],
  publicUrls: () => readonly string[],
): HookProofs {
  const hookKey = createSecret(HOOK_KEY_BYTES);
  let ownPort: string | undefined;
  const ofHooks = new WeakSet<object>();
  const writtenFiles: string[] = [];

  return {
    respond(challenge, host, connection) {
      const nonce = /^([0-9A-Z]{26}) /.exec(challenge)?.[1];
      const port = URL.parse(`http://${host}`)?.port;
      const ports = [ownPort, ...publicUrls().map((url) => new URL(url).port)];
      if (nonce === undefined || port === undefined || !ports.includes(port)) return undefined;

      const proofs = [hookKey, ...tokenHashes()].map((secret) =>
        createHookProof({ secret, host, nonce }),
      );
      const index = proofs.findIndex((proof) => isSameProof(proof.challenge, challenge));
      if (index === 0 && connection !== undefined) ofHooks.add(connection);
      return proofs[index]?.response;
    },

    isHook: (connection) => ofHooks.has(connection),

    async writeHookKey(address, folders = []) {
      // Hook commands connect to exactly this address: another user may listen on the same port of
      // another address, such as [::1].
      const url = new URL(localUrl(address));
      ownPort = url.port;

      for (const file of [hookKeyFile(url), ...folders.map(folderHookKeyFile)]) {
        makeFolder(dirname(file));
        await writeOwnerToken(file, { url: url.origin, token: hookKey, pid: process.pid });
        writtenFiles.push(file);
      }
    },

    async removeHookKey() {
      for (const file of writtenFiles) await removeOwnerToken(file, hookKey);
    },
  };
}
