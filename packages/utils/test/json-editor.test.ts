import { expect, it } from 'vitest';

import { JsonEditor } from '../src/index.js';

it.each([
  ['a', '{ "b":[{"a":"}"}],"c":9007199254740993}'],
  ['b', '{"a":"x\\"","c":9007199254740993}'],
  ['c', '{"a":"x\\"", "b":[{"a":"}"}]}'],
])('JsonEditor removes the member %s and keeps every other character', (removed, expected) => {
  const editor = new JsonEditor('{"a":"x\\"", "b":[{"a":"}"}],"c":9007199254740993}');
  editor.filter('{', (name) => name !== removed);
  expect(editor.result()).toBe(expected);
});

it('JsonEditor replaces a value and appends a member', () => {
  const editor = new JsonEditor('{"a":[1, 2]}');
  editor.filter('{', () => {
    editor.replace('null');
    return true;
  });
  editor.append('b', 'true');
  expect(editor.result()).toBe('{"a":null,"b":true}');
});

it.each(['[1]', '{"a":}', '{"a":[1', '{"a" 1}'])('JsonEditor rejects %s as an object', (text) => {
  expect(() => new JsonEditor(text).filter('{', () => true)).toThrow(SyntaxError);
});
