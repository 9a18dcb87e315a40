import { expect, it } from 'vitest';

import { findImpossibleSetting, findImpossibleValue } from '../src/internal.js';

it.each([
  { type: 'tool.failed,run.failed' },
  { type: ['run.*', 'Tool.Failed'] },
  { type: 'tool' },
  { type: 'tools.*' },
  { session: 42n },
  { agent: '' },
  { severity: 'warn' },
  { severity: { gte: 'error', lte: 'info' } },
  { capture: 'all' },
  { epoch: '1' },
])('the filter %o can only be a mistake', (filter) => {
  expect(findImpossibleValue(filter)).toContain(Object.keys(filter)[0]);
});

it.each([
  {},
  { type: ['tool.*', 'run.failed', 'x.*', 'x.acme.*', 'x.acme.order.placed', 'tool.unheard_of'] },
  { session: ['cust-7/a', '42'], agent: 'codex', epoch: 1 },
  { severity: { gte: 'error', lte: 'error' }, capture: ['none', 'full'] },
  { severity: 'warning', region: '' },
])('the filter %o can match', (filter) => {
  expect(findImpossibleValue(filter)).toBeUndefined();
});

it('only a setting refuses a session that ends in a slash', () => {
  expect(findImpossibleSetting({ session: ['a', 'cust-7/'] })).toContain('prefix');
  expect(findImpossibleSetting({ session: 'cust-7/a' })).toBeUndefined();
  expect(findImpossibleValue({ session: 'cust-7/' })).toBeUndefined();
});
