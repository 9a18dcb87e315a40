import { weidaBinding } from '@aepkit/binding-weida';
import { connect, createIdentity, type Identity } from '@aepkit/binding-weida/client';
import { describeQuic, reserveUdpPort } from '@aepkit/testkit/quic';
import { serve } from '@aepkit/weida';
import { expect, it } from 'vitest';

import { checkBinding } from '../../src/binding.js';

const identities = new Map<string | undefined, Identity>();

/** Returns the key that stands for a token of the kit. */
function findKey(token: string | undefined): Identity {
  const identity = identities.get(token) ?? createIdentity();
  identities.set(token, identity);
  return identity;
}

describeQuic('weida over QUIC', () => {
  it('the weida binding passes every check of the kit', async () => {
    // A check restarts the server on the same address.
    const address = `weida://127.0.0.1:${await reserveUdpPort()}`;
    const identity = createIdentity();
    const results = await Array.fromAsync(
      checkBinding({
        async serve(backend) {
          const server = await serve(address, { identity, clients: () => true });
          weidaBinding(server, backend);
          return { url: server.addresses[0]!, close: () => server.close() };
        },
        identify: (token) => `key:${findKey(token).fingerprint}`,
        connect: (address, { token, ...options }) =>
          connect(address, { ...options, identity: findKey(token) }),
      }),
    );
    expect(results.filter(({ result }) => result !== 'passed')).toEqual([]);
  });
});
