import { readFileSync } from 'node:fs';

import { formatPath, memberPath } from '@aepkit/utils';
import { describe, expect, it } from 'vitest';

import { ENVELOPE_ERROR_CODES, EnvelopeError, parseEvent, validateEvent } from '../src/index.js';
import { minimal, thrownBy } from './support.js';

describe('EnvelopeError', () => {
  it('EnvelopeError has exactly these codes', () => {
    expect(ENVELOPE_ERROR_CODES).toEqual([
      'invalid-utf8',
      'byte-order-mark',
      'invalid-json',
      'not-json',
      'duplicate-member',
      'too-deep',
      'too-large',
      'lone-surrogate',
      'not-an-object',
      'missing-attribute',
      'forbidden-attribute',
      'unsupported-version',
      'invalid-type',
      'invalid-attribute',
      'unsafe-integer',
      'invalid-name',
      'reserved-name',
      'invalid-extension',
    ]);
  });

  it('README explains each error code', () => {
    const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');
    for (const code of ENVELOPE_ERROR_CODES) expect(readme).toContain(`| \`${code}\` |`);
  });

  it('the message for an invalid type names both grammars', () => {
    for (const type of ['x.acme.hello', 'hello']) {
      const { message } = thrownBy(() => parseEvent(JSON.stringify({ ...minimal.agent, type })));
      expect(message).toContain(', {category}.{name}');
      expect(message).toContain('x.{vendor}.{category}.{name}');
    }
  });

  it('EnvelopeError has the code, path, section and message of its issue', () => {
    const error = thrownBy(() => parseEvent(JSON.stringify({ ...minimal.agent, seq: 1 })));
    expect(error).toBeInstanceOf(Error);
    expect(error).toBeInstanceOf(EnvelopeError);
    expect(error.name).toBe('EnvelopeError');
    expect(error).toMatchObject(validateEvent({ ...minimal.agent, seq: 1 })!);
  });
});

describe('paths', () => {
  it('paths quote names that are not identifiers', () => {
    expect(formatPath([])).toBe('$');
    expect(formatPath(['data', 'a', 0, 'b c', '', 'x"y', '__proto__', '1'])).toBe(
      '$.data.a[0]["b c"][""]["x\\"y"].__proto__["1"]',
    );
    expect(memberPath('acme_x')).toBe('$.acme_x');
  });

  it('paths stay short and well-formed for any names', () => {
    expect(memberPath('n'.repeat(1000)).length).toBeLessThan(100);
    expect(formatPath(Array.from({ length: 500 }, () => 'name')).length).toBeLessThan(220);
    for (const name of ['\ud83d', `${'x'.repeat(63)}😀`, '\n\r\u2028', '\u0000']) {
      expect(memberPath(name).isWellFormed()).toBe(true);
      expect(memberPath(name)).not.toMatch(/[\r\n\u0000]/);
      expect(formatPath(Array.from({ length: 100 }, () => name)).isWellFormed()).toBe(true);
    }
    for (let shift = 0; shift < 8; shift += 1) {
      const path = formatPath([
        'x'.repeat(shift),
        ...Array.from({ length: 20 }, () => '😀'.repeat(15)),
      ]);
      expect(path.isWellFormed()).toBe(true);
      expect(path.endsWith('…')).toBe(true);
    }
  });
});
