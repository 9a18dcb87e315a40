import { dirname } from 'node:path';

import { createSecret } from '@aepkit/access/internal';
import { localUrl, removeOwnerToken, writeOwnerToken } from '@aepkit/access/internal/owner-token';
import {
  createHookProof,
  folderHookKeyFile,
  hookKeyFile,
  isSameProof,
} from '@aepkit/agents/hook-client/protocol';
import { makeFolder } from '@aepkit/utils/files';

/** Proves to a hook command that the server on a port really is its monitor. */
export interface HookProofs {
  /**
   * Answers a hook command's challenge. Returns undefined if the challenge matches none of our
   * secrets, or if the port in `host` isn't ours.
   */
  respond(challenge: string, host: string, connection?: object): string | undefined;
  /**
   * Returns whether this connection has proved that it knows the hook key, which only the owner can
   * read. Hook commands send their call on the same connection as their challenge.
   */
  isHook(connection: object): boolean;
  /**
   * Writes the hook key where this user's hook commands look for it. Rejects if that fails.
   * @param folders hook folders that have no socket, and get a copy of the key instead
   */
  writeHookKey(address: string, folders?: readonly string[]): Promise<void>;
  /** Removes the files. Never rejects. */
  removeHookKey(): Promise<void>;
}

/**
 * Generates the hook key, a secret that identifies this monitor to hook commands for as long as
 * it runs. The client side is `createHookProof` in `@aepkit/agents/hook-client`.
 * @param tokenHashes the access tokens' hashes, for hook commands that can't read the hook key
 */
export function createHookProofs(
  tokenHashes: () => readonly string[],
  publicUrls: () => readonly string[],
): HookProofs {
  const hookKey = createSecret();
  let ownPort: string | undefined;
  const provenConnections = new WeakSet<object>();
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
      if (index === 0 && connection !== undefined) provenConnections.add(connection);
      return proofs[index]?.response;
    },

    isHook: (connection) => provenConnections.has(connection),

    async writeHookKey(address, folders = []) {
      // Hook commands connect to this exact address, because another user could be listening on the
      // same port at a different one, such as [::1].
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
