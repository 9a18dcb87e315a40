import { type AepEvent, wireEvent } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import { compileFilter, FilterIndex } from '../src/index.js';
import { event } from './event.js';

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

it('compileFilter takes parsed configuration', () => {
  const table: Record<string, unknown> = { region: 'eu' };
  const parsed: unknown = table;
  const filter = compileFilter(parsed, { maxValues: undefined });
  expect(compileFilter(table).text).toBe(compileFilter(filter.source).text);
  expect([record].filter(filter.matches)).toEqual([record]);
});

it('matching a wire Event instead of its Event does not compile', () => {
  const wire = wireEvent(event());
  const filter = compileFilter({ id: wire.event.id });
  expect(filter.matches(wire.event)).toBe(true);
  // @ts-expect-error -- the wrapper has no attributes
  expect(filter.matches(wire)).toBe(false);
  // @ts-expect-error -- likewise
  expect(new FilterIndex().match(wire)).toEqual([]);
});

it("a severity range doesn't know pino's names", () => {
  const { matches } = compileFilter({ severity: { gte: 'warning' } });
  expect(['warn', 'error', 'fatal'].filter((severity) => matches({ severity }))).toEqual(['error']);
});

it('an optional member has to be left out, and the error says so', () => {
  const agent = process.env.NO_SUCH_AGENT;
  expect(compileFilter({ type: 'run.*', ...(agent && { agent }) }).source).toEqual({
    type: 'run.*',
  });
  expect(() => compileFilter({ agent } as object)).toThrow(/is undefined.*leave it out/);
});

it('generic code can match its Events and its records', () => {
  const filter = compileFilter({ agent: 'ci' });
  const events = <E extends AepEvent>(all: E[]) => all.filter((each) => filter.matches(each));
  const records = <R extends object>(all: R[]) => all.filter((each) => filter.matches(each));
  expect([events([]), records([{ agent: 'ci' }, {}])]).toEqual([[], [{ agent: 'ci' }]]);
});
