import { expect, it } from 'vitest';

import { plainType, VENDOR_NAMES, vendorName, vendorType } from '../../src/activity/index.js';

it('every vendor type is recognized under any agent', () => {
  expect(VENDOR_NAMES.map((name) => vendorName(vendorType('my-agent', name)))).toEqual(
    VENDOR_NAMES,
  );
});

it.each([
  'run.usage',
  'y.a.run.usage',
  'x.a.b.run.usage',
  'x.a.run.usage.more',
  'x.a.run.finished',
  'x.constructor',
  'x.a.constructor',
])('%s is not one of our vendor types, and keeps its prefix', (type) => {
  expect([vendorName(type), plainType(type)]).toEqual([undefined, type]);
});
