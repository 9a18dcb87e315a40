import { expect, it } from 'vitest';

import { createRedactor } from '../src/index.js';

it.each<[string, () => unknown, string]>([
  ['a list for the options', () => createRedactor(['tiger-42'] as never), '{ secretValues }'],
  ['text of an Error', () => createRedactor().text(new Error('a') as never), 'redactor.value'],
  ['find in nothing', () => createRedactor().find(undefined as never), 'a string'],
  ['a name for a memory', () => createRedactor().remembering('s1' as never), 'SecretMemory'],
])('%s gets a TypeError that says what to pass', async (_mistake, call, advice) => {
  const result = Promise.resolve().then(call);
  await expect(result).rejects.toThrow(TypeError);
  await expect(result).rejects.toThrow(advice);
});

it("the reference's pattern removes OAuth's code and code_verifier", () => {
  const redactor = createRedactor({ patterns: [/(?<=\bcode(?:_verifier)?=)[^&\s"]+/] });
  expect(
    redactor.text('/callback?code=e72e16c7e42f292c6912&state=abc&code_verifier=dBjftJeZ4CVP'),
  ).toBe('/callback?code=[REDACTED:secret]&state=abc&code_verifier=[REDACTED:secret]');
});
