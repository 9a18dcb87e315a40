import { readFileSync } from 'node:fs';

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

it('the README documents exactly the vendor types that exist', () => {
  const readme = readFileSync(new URL('../../docs/activity.md', import.meta.url), 'utf8');
  const section = readme.split('\n## ').find((each) => each.startsWith('Vendor Events')) ?? '';
  const rows = Array.from(section.matchAll(/^\| `([\w.]+)`/gm), ([, name]) => name);
  expect(rows).toEqual(VENDOR_NAMES);
});
