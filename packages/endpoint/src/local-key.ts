import { resolve } from 'node:path';

import type { Access } from '@aepkit/access';
import { createSecret, isLocal } from '@aepkit/access/internal';
import { createKeyProof, KEY_PROOF_PATH, writeLocalKey } from '@aepkit/access/internal/local-key';
import { localUrl, removeOwnerToken } from '@aepkit/access/internal/owner-token';
import { honoRequestInfo } from '@aepkit/binding';
import { stateFolder } from '@aepkit/config/internal/folders';
import { json, type Logger } from '@aepkit/plugin';
import { errorMessage } from '@aepkit/utils';

import type { Router } from './router.js';

/** The key with which the user's own commands read this endpoint, valid for one run. */
export class LocalKey {
  readonly #token = createSecret();
  #file: string | undefined;

  constructor(access: Access, { route }: Router) {
    access.setLocalKey(this.#token);
    route(KEY_PROOF_PATH, ['GET'], 'open', (c) =>
      isLocal(honoRequestInfo(c))
        ? json({ proof: createKeyProof(this.#token, c.req.query('nonce') ?? '') })
        : c.notFound(),
    );
  }

  /** Never throws, since a container may have no home folder that it can write to. */
  publish(boundUrl: string, tokenPath: string | undefined, log: Logger['warn']): void {
    const url = localUrl(boundUrl);
    try {
      const tokenFile = tokenPath === undefined ? null : resolve(tokenPath);
      const key = { url, token: this.#token, pid: process.pid, tokenFile };
      this.#file = writeLocalKey(stateFolder(), key);
    } catch (error) {
      log(
        { reason: errorMessage(error) },
        'cannot leave a key for aep tail. To read this server, set AEP_STATE to a writable folder for both, or use a token or local-read',
      );
    }
  }

  async withdraw(): Promise<void> {
    if (this.#file !== undefined) await removeOwnerToken(this.#file, this.#token);
  }
}
