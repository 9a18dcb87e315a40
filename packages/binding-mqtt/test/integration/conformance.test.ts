import { checkBinding } from '@aepkit/conformance/binding';
import { reservePort } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { connect } from '../../src/client/index.js';
import { serveMqtt } from '../../src/index.js';

it('the MQTT binding passes every check of the kit', async () => {
  // A check restarts the server on the same address.
  const port = await reservePort();
  const results = await Array.fromAsync(
    checkBinding({ serve: (backend) => serveMqtt(backend, { port }), connect }),
  );
  expect(results.filter(({ result }) => result !== 'passed')).toEqual([]);
});
