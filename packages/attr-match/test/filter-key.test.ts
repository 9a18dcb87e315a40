import { CORE_ATTRIBUTES } from '@aepkit/envelope/internal';
import { describe, expect, it } from 'vitest';

import { compileValue as compileFilter } from '../src/compile-filter.js';
import { event } from './event.js';

const FILTERABLE_ATTRIBUTES = [
  'id',
  'type',
  'subject',
  'source',
  'agent',
  'session',
  'run',
  'step',
  'epoch',
  'cause',
  'severity',
  'capture',
];

describe('keys of a filter', () => {
  it.each(CORE_ATTRIBUTES.filter((name) => !FILTERABLE_ATTRIBUTES.includes(name)))(
    'compileFilter rejects the core attribute %s',
    (key) => {
      expect(() => compileFilter({ [key]: 'x' })).toThrow(
        expect.objectContaining({ code: 'not-filterable' }),
      );
    },
  );

  it.each(FILTERABLE_ATTRIBUTES)('filters accept and match the key %s [B-116]', (key) => {
    const value = { epoch: 3, severity: 'error', capture: 'full' }[key] ?? 'run.started';
    const filter = compileFilter({ [key]: value });
    expect(filter.matches(event({ [key]: value }))).toBe(true);
    expect(filter.matches(event({ [key]: key === 'epoch' ? 4 : 'other.type' }))).toBe(false);
  });

  it.each(['a', '0', 'acme1', 'constructor', 'tostring', 'valueof', 'abcdefghijklmnopqrst'])(
    'compileFilter treats %s as an extension [B-119]',
    (key) => {
      expect(compileFilter({ [key]: 'x' }).matches(event({ [key]: 'x' }))).toBe(true);
    },
  );

  it.each([
    '',
    'A',
    'a_b',
    'a-b',
    'a.b',
    '$where',
    '__proto__',
    'toString',
    'é',
    'a ',
    'a\n',
    '\u0430',
    'abcdefghijklmnopqrstu',
  ])('compileFilter rejects the key %j [B-118]', (key) => {
    expect(() => compileFilter({ [key]: 'x' })).toThrow(
      expect.objectContaining({ code: 'invalid-key' }),
    );
  });
});
