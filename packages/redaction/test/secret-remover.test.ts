import { expect, it } from 'vitest';

import { SECRET } from '../src/edit.js';
import { SecretMemory } from '../src/index.js';
import { createSecretRemover } from '../src/internal.js';

const { raw } = String;
const remover = createSecretRemover({
  secretValues: ['blue-horse', 'grüne Wiese', raw`a\b%41"c`, '48151623', 'secret', 'abc'],
  tokenPrefixes: ['acme_'],
  patterns: [/\bEMP-\d{6}\b/u],
});
const short = (json: string): string => json.replaceAll(SECRET, '§');

it.each([
  ['a string', '{"a":"use blue-horse, blue-horse"}', '{"a":"use §, §"}'],
  ['a prefix and a pattern', '["acme_0123456789abcdef","EMP-123456"]', '["§","§"]'],
  ['a name', '{"x-blue-horse" : 1}', '{"x-§" : 1}'],
  ['names that become equal', '{"blue-horse":1,"EMP-123456":2}', '{"§":1,"§ 2":2}'],
  ['a name that is taken', `{"blue-horse":1,"${SECRET}":2}`, '{"§ 2":1,"§":2}'],
  ['a whole number', '[48151623,481516234,0.48151623]', '["§",481516234,0.48151623]'],
  ["another writer's escapes", raw`["\u00e9 gr\u00fcne Wiese \/"]`, raw`["\u00e9 § \/"]`],
  ['a URL', '["?q=gr%C3%BCne%20Wiese&r=blue%2Dhorse"]', '["?q=§&r=§"]'],
  ['a form', '["q=gr%C3%BCne+Wiese","q=grüne+Wiese"]', '["q=§","q=§"]'],
  ['JSON in a string', JSON.stringify([JSON.stringify([raw`a\b%41"c`])]), raw`["[\"§\"]"]`],
  ['colored output', raw`["blue\u001b[1m-horse","blue#033[1m-horse"]`, '["§","§"]'],
])('a listed secret is replaced in %s', (_, json, expected) => {
  expect(short(remover.listed(json))).toBe(expected);
  expect(short(remover.known(json, new SecretMemory(), 1000))).not.toMatch(/horse|Wiese|acme|EMP/);
});

it('everything but a listed secret stays byte for byte', () => {
  const json = raw`{ "2":1.50, "1":1497549923779084301, "password":"hunter22", "a":"abc \u0041 ${SECRET} kim@example.com /home/kim" }`;
  expect(remover.listed(json)).toBe(json);
});

it('known secrets are replaced too, but neither personal data nor home folders', () => {
  const json = '{"2":1497549923779084301,"password":"hunter22","a":"kim@example.com /home/kim"}';
  expect(short(remover.known(json, new SecretMemory(), 1000))).toBe(json.replace('hunter22', '§'));
});

it('a flag with the name of a credential stays a boolean', () => {
  const json = '{"token":true,"has_password":false,"password":"true","api_key":482913}';
  expect(short(remover.known(json, new SecretMemory(), 1000))).toBe(
    '{"token":true,"has_password":false,"password":"§","api_key":"§"}',
  );
});

it('a found secret is removed from later values, but renames no member', () => {
  const memory = new SecretMemory();
  remover.known('["DB_PASSWORD=tiger-42"]', memory, 1000);
  expect(short(remover.known('{"tiger-42":"use tiger-42"}', memory, 1000))).toBe(
    '{"tiger-42":"use §"}',
  );
});

it('text that takes too much work is refused', () => {
  const json = JSON.stringify(['pw=a '.repeat(200)]);
  expect(() => remover.known(json, new SecretMemory(), json.length)).toThrow('too much work');
});
