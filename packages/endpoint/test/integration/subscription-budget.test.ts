import '@aepkit/testkit/home-guard';

import { memoryLog } from '@aepkit/hub';
import { expect, it } from 'vitest';

import { serve } from '../plugins/subscriptions/support.js';

it("one token's large filters at /subscriptions leave room for another's", async () => {
  const { subscribe, authorize } = await serve(memoryLog());
  const filter = { source: Array.from({ length: 200 }, (_, i) => `aep:${i}`.padEnd(250, 'x')) };
  const kim = await authorize({ name: 'kim', scopes: ['observe'] });
  let accepted = 0;
  while (accepted < 300 && (await subscribe({ filter }, kim).opened)) accepted++;
  expect(accepted).toBeGreaterThan(100);
  expect(accepted).toBeLessThan(300);

  const ada = await authorize({ name: 'ada', scopes: ['observe'] });
  expect(await subscribe({ filter }, ada).opened).toBe(true);
});
