import { describe, expect, it } from 'vitest';

import { createRedactor } from '../src/index.js';
import { RULES } from '../src/pipeline.js';
import { example } from './examples.js';

const redactor = createRedactor();

describe.each(
  RULES.flatMap(({ replacement, rules }) => rules.map((rule) => ({ ...rule, replacement }))),
)('the rule for $finds', ({ match, before, secret, harmless, replacement }) => {
  it('redacts its secrets once and leaves similar strings [B-203, T-228]', () => {
    expect([secret.length, harmless.length]).not.toContain(0);
    for (const line of secret) {
      const { text, redacted } = example(line);
      expect(redactor.text(text)).toBe(redacted(replacement));
      expect(redactor.text(redacted(replacement))).toBe(redacted(replacement));
    }
    for (const { text } of harmless.map(example)) expect(redactor.text(text)).toBe(text);
  });

  it('never matches an empty string, which would not end', () => {
    expect(''.match(match ?? before)).toBeNull();
  });
});

it('finds tokens between all kinds of marks', () => {
  const { text } = example('ghp_{a36}');
  const marks = ['_', '-', '.', '/', '"', "'", '=', ':', ',', '\\n', '%3D'];
  for (const left of marks) {
    for (const right of marks) {
      expect(redactor.text(`k${left}${text}${right}k`)).not.toContain(text);
    }
  }
});
