import { describe, expect, it } from 'vitest';

import { clip, escapeText } from '../src/terminal.js';

describe('escapeText', () => {
  it.each([
    ['a clipboard write', '\u001b]52;c;aGk=\u0007', '\\x1b]52;c;aGk=\\x07'],
    ['a cleared screen', '\u001b[2Jx', '\\x1b[2Jx'],
    ['a bare carriage return', 'real\rfake', 'real\\x0dfake'],
    ['a line break', 'a\nb', 'a\\x0ab'],
    ['a C1 control', 'a\u009b2J', 'a\\x9b2J'],
    ['a direction override', 'user\u202egnp.exe', 'user\\u202egnp.exe'],
    ['an isolate', '\u2066x\u2069', '\\u2066x\\u2069'],
    ['a line separator', 'a\u2028b', 'a\\u2028b'],
    ['a direction mark of Arabic', 'a\u061cb', 'a\\u061cb'],
    ['what shows as nothing', 'al\u200blo\u00adw\u2060', 'al\\u200blo\\xadw\\u2060'],
    ['a text in tags', 'ok\u{e0041}', 'ok\\u{e0041}'],
    ['half a character', 'a\ud83d', 'a\\ud83d'],
  ])('escapeText shows %s instead of obeying it', (_, hostile, shown) => {
    expect(escapeText(hostile)).toBe(shown);
  });

  it('escapeText leaves ordinary text of any script alone', () => {
    const text = 'tool — Ünïcode 日本語 👩‍💻 עברית';
    expect(escapeText(text)).toBe(text);
  });
});

describe('clip', () => {
  it('clip never cuts inside a character', () => {
    expect(clip('ab👩cd', 5)).toBe('ab👩…');
    expect(clip('ab👩', 4)).toBe('ab👩');
    expect(clip('abc', 0)).toBe('…');
  });

  it.each([
    ['abcd', 'abcd'],
    ['abcde', 'abc…'],
    ['abcde日本', 'abc…'],
    ['abce\u0301', 'abce\u0301'],
    ['abe\u0301cd', 'abe\u0301…'],
    ['abc1\ufe0f\u20e3', 'abc…'],
    ['日本', '日本'],
    ['日本語', '日…'],
    ['\u001b[1mabcd\u001b[22m', '\u001b[1mabcd\u001b[22m'],
  ])('clip fits %j into four columns as %j', (text, expected) => {
    expect(clip(text, 4)).toBe(expected);
  });
});
