import { expect, it } from 'vitest';

import { createRedactor } from '../src/index.js';
import { examplesOf } from './examples.js';

const redactor = createRedactor();

/** Ten characters of a secret in a row, or all of a short one. */
function leak(secret: string, output: string): string | undefined {
  const length = Math.min(secret.length, 10);
  return Array.from({ length: secret.length - length + 1 }, (_, at) =>
    secret.slice(at, at + length),
  ).find((part) => output.includes(part));
}

it('removes the secrets from commands, files and messages that people write [B-203]', () => {
  for (const { text, secrets } of examplesOf('secret.txt')) {
    const output = redactor.text(text);
    for (const secret of secrets) expect(leak(secret, output), output).toBeUndefined();
    expect(redactor.text(output)).toBe(output);
  }
});

it('removes the same secrets from strings in JSON', () => {
  for (const { text, secrets } of examplesOf('secret.txt')) {
    const output = JSON.stringify(
      redactor.value({ a: [{ b: text }], c: JSON.stringify({ d: text }) }),
    );
    for (const secret of secrets) {
      expect(leak(JSON.stringify(secret).slice(1, -1), output), output).toBeUndefined();
    }
  }
});

it('leaves harmless commands, code, output and prose unchanged', () => {
  const examples = examplesOf('harmless.txt').map(({ text }) => text);
  for (const text of [...examples, examples.join('\n')]) expect(redactor.text(text)).toBe(text);
});
