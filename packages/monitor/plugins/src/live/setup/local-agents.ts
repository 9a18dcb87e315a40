import { hash } from 'node:crypto';
import { rm } from 'node:fs/promises';

import type { Principal } from '@aepkit/access';
import { createSecret } from '@aepkit/access/internal';
import { localUrl } from '@aepkit/access/internal/owner-token';
import { LOCAL_PROGRAMS } from '@aepkit/access/internal/principal';
import {
  type AgentKey,
  agentKeyFile,
  createProof,
  PROOF_PATH,
} from '@aepkit/emitter/internal/agent-key';
import { DATA_FOLDER } from '@aepkit/history/storage';
import { definePlugin, json } from '@aepkit/plugin';
import { ignoreErrors } from '@aepkit/utils';
import {
  makeFolder,
  readRegularTextFile,
  replaceFile,
  resolveHookFolder,
} from '@aepkit/utils/files';

import { hookFolders } from '../shared/hook-folders.js';

/** Whoever has the agent key. It can't write to the hooks' sessions or receive their decisions. */
const LOCAL_AGENTS: Principal = Object.freeze({
  name: LOCAL_PROGRAMS,
  scopes: new Set(['emit'] as const),
  authenticated: true,
});

/**
 * Lets this user's programs send Events and make requests without a configured token, by writing
 * the key that `createLocalEmitter` from `@aepkit/emitter/local` reads.
 *
 * The key is written to `hook/agent-key` at each start. It can send Events and receive its own
 * sessions' commands, but can't read or answer. Before a program connects, it requests
 * `/agent-key/proof?nonce=…`, whose `proof` is the nonce's HMAC-SHA256 in hex, keyed with the
 * token.
 */
export const localAgentsPlugin = definePlugin({
  name: 'local-agents',
  needs: { data: DATA_FOLDER },
  setup(host, _values, { data }) {
    const token = createSecret();
    const digest = hash('sha256', token);
    const files: string[] = [];

    host.access.addTokens((input) => (hash('sha256', input) === digest ? LOCAL_AGENTS : undefined));
    // Open to anyone, since a proof is no help in guessing 256 random bits.
    host.route(PROOF_PATH, ['GET'], 'open', (c) => {
      const proof = createProof(token, c.req.query('nonce') ?? '');
      return json({ proof }, 200, { 'cache-control': 'no-store' });
    });

    return {
      async start(url) {
        const key: AgentKey = { url: localUrl(url), token };
        // An emitter looks inside `AEP_DATA` even if that's the default data folder.
        for (const folder of new Set([...hookFolders(data, url), resolveHookFolder(data)])) {
          try {
            makeFolder(folder);
            await replaceFile(agentKeyFile(folder), `${JSON.stringify(key)}\n`, { sync: false });
            files.push(agentKeyFile(folder));
          } catch (error) {
            host.logger.warn(
              { err: error },
              'cannot write the agent key; programs will need a token',
            );
          }
        }
      },
      async stop() {
        for (const file of files) {
          // In the default folder, another monitor may have replaced it.
          const text = ignoreErrors(() => readRegularTextFile(file)) ?? '';
          if (text.includes(token)) await rm(file, { force: true });
        }
      },
    };
  },
});
