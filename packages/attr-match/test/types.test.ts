import { expect, it } from 'vitest';

import { compileFilter } from '../src/index.js';

interface LogRecord {
  readonly type: string;
  readonly region: string;
  readonly at: Date;
}

const record: LogRecord = { type: 'tool.failed', region: 'eu', at: new Date(0) };

it('a filter matches any record, also by an extension attribute that its type names', () => {
  expect(compileFilter<'region'>({ type: 'tool.*', region: ['eu'] }).matches(record)).toBe(true);
});

it('a misspelt key or level does not compile', () => {
  // @ts-expect-error -- for JavaScript, `tpye` is an extension attribute
  expect(compileFilter({ tpye: 'tool.failed' }).matches(record)).toBe(false);
  // @ts-expect-error -- the level is `warning`
  expect(() => compileFilter({ severity: { gte: 'warn' } })).toThrow(
    'one of debug, info, notice, warning, error, critical',
  );
});
