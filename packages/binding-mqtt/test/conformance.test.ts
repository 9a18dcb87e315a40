import { startCollector } from '@aepkit/collector';
import { checkBinding } from '@aepkit/conformance/binding';
import { expect, it } from 'vitest';

import { connect } from '../src/client/index.js';
import mqtt from '../src/index.js';

it('the MQTT binding passes every check of the kit', async () => {
  const results = await Array.fromAsync(
    checkBinding({
      name: 'mqtt',
      start: (settings, port) =>
        startCollector({ ...settings, plugins: [mqtt], 'mqtt-port': port }),
      connect,
    }),
  );
  expect(results.filter(({ result }) => result !== 'passed')).toEqual([]);
});
