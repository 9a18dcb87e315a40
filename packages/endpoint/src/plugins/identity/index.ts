import { list, string } from '@aepkit/config';
import type { Verifier } from '@aepkit/identity';
import { definePlugin, json } from '@aepkit/plugin';
import { errorMessage } from '@aepkit/utils';
import { readRegularTextFile } from '@aepkit/utils/files';

/**
 * Verifies the identity document in each peer's `hello`, and serves the results at
 * `GET /identities` (AEP-0003 §8.3). It can also reserve agent names for verified peers.
 *
 * Every `hello` is admitted, whatever its document. That route needs the scope `observe`, and lists
 * each peer's `agent`, `instance` and `result`: `verified` with its `claims`, `pending`, or an
 * error code with its `detail`. Events for a reserved name get `unauthorized` unless their
 * connection has an unexpired document for that agent.
 */
export const identityPlugin = definePlugin({
  name: 'identity',
  settings: {
    'identity-keys': string({
      path: true,
      guardsAccess: true,
      help: 'File of operator public keys, as printed by `aep identity keygen`. Used to verify agent identity documents.',
    }),
    'identity-required': list({
      guardsAccess: true,
      help: 'Agents that must present a valid identity document before their Events are accepted.',
    }),
  },
  async check({ 'identity-keys': file, 'identity-required': required }) {
    if (required.some((agent) => agent.includes('*'))) {
      throw new Error('identity-required takes exact agent names, without "*"');
    }
    if (file !== undefined) await loadVerifier(file);
    else if (required.length > 0) throw new Error('identity-required needs identity-keys');
  },
  async setup(host, { 'identity-keys': file, 'identity-required': required }) {
    if (file === undefined) return undefined;

    // The policy loads `jose`, which an endpoint without keys does not need.
    const { IdentityPolicy } = await import('./policy.js');
    const policy = new IdentityPolicy(await loadVerifier(file), new Set(required));
    host.hub.addPolicy(policy);
    host.route('/identities', ['GET'], 'observe', () => json({ identities: policy.list() }));
    host.metric({
      name: 'aep_identity_documents_total',
      help: 'Identity documents that peers have presented.',
      label: 'result',
      read: () => policy.counts,
    });
    return { describe: () => 'verifying identity documents' };
  },
});

/** Creates a verifier from a key file. Errors name the setting. */
async function loadVerifier(file: string): Promise<Verifier> {
  const { createVerifier, parseKeys } = await import('@aepkit/identity');
  try {
    return await createVerifier(parseKeys(readRegularTextFile(file)));
  } catch (cause) {
    throw new Error(`cannot use identity-keys ${file}: ${errorMessage(cause)}`, { cause });
  }
}
