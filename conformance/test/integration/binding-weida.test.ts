import { connect, createIdentity, type Identity } from '@aepkit/client-weida';
import { startCollector } from '@aepkit/collector';
import { reservePort } from '@aepkit/testkit';
import { describeQuic, reserveUdpPort } from '@aepkit/testkit/quic';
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
    // Some checks restart the collector on the same addresses.
    const port = await reservePort();
    const weida = [`weida://127.0.0.1:${await reserveUdpPort()}`];
    const results = await Array.fromAsync(
      checkBinding({
        name: 'weida',
        start: (given) => startCollector({ ...given, port, spool: 'off', weida }),
        identify: (token) => `key:${findKey(token).fingerprint}`,
        connect: (address, { token, ...options }) =>
          connect(address, { ...options, identity: findKey(token) }),
      }),
    );
    expect(results.filter(({ result }) => result !== 'passed')).toEqual([]);
  });
});
