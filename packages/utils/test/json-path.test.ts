import { describe, expect, it } from 'vitest';

import { formatPath, memberPath } from '../src/index.js';

describe('memberPath', () => {
  it.each([
    ['name', '$.name'],
    ['gen_ai.usage.input_tokens', '$["gen_ai.usage.input_tokens"]'],
    ['', '$[""]'],
    ['0', '$["0"]'],
    ['a"b\n', '$["a\\"b\\n"]'],
    ['\ud83d', '$["\ufffd"]'],
    ['n'.repeat(64), `$.${'n'.repeat(64)}`],
    ['n'.repeat(65), `$["${'n'.repeat(64)}…"]`],
    [`${'n'.repeat(63)}😀`, `$["${'n'.repeat(63)}\ufffd…"]`],
  ])('memberPath writes %j as %s', (name, path) => {
    expect(memberPath(name)).toBe(path);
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
