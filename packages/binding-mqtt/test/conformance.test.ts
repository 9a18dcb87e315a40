import { startCollector } from '@aepkit/collector';
import { checkBinding } from '@aepkit/conformance/binding';
import { reservePort } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { connect } from '../src/client/index.js';
import mqtt from '../src/index.js';

it('the MQTT binding passes every check of the kit', async () => {
  // Some checks restart the collector on the same addresses.
  const [port, mqttPort] = [await reservePort(), await reservePort()];
  const results = await Array.fromAsync(
    checkBinding({
      name: 'mqtt',
      start: (settings) =>
        startCollector({ ...settings, port, plugins: [mqtt], 'mqtt-port': mqttPort }),
      connect,
    }),
  );
  expect(results.filter(({ result }) => result !== 'passed')).toEqual([]);
});
