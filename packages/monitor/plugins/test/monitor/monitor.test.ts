import '@aepkit/testkit/home-guard';

import { PROTOCOLS } from '@aepkit/endpoint/plugins';
import { expect, it } from 'vitest';

import { MONITOR } from '../../src/monitor/index.js';

it('the monitor has every protocol plugin', () => {
  expect(MONITOR.plugins).toEqual(expect.arrayContaining([...PROTOCOLS.plugins]));
});

it.each(['upstream', 'follow', 'hooks'])('%s stops before the forwarders drain', (source) => {
  const stopOrder = MONITOR.plugins.map(({ name }) => name).toReversed();
  const later = stopOrder.slice(stopOrder.indexOf(source));
  expect(later).toEqual(expect.arrayContaining([source, 'uplink', 'otlp-export']));
});
