import { expect, expectTypeOf, it } from 'vitest';

import { createRedactor } from '../src/index.js';

interface Login {
  readonly user: string;
  readonly password: string;
}

it('value accepts an interface, and returns the same type', () => {
  const login: Login = { user: 'kim', password: 'hunter2' };
  const redacted = createRedactor().value(login);
  expectTypeOf(redacted).toEqualTypeOf<Login>();
  expect(redacted).toEqual({ user: 'kim', password: '[REDACTED:secret]' });
});

it("secretValues skips a variable that isn't set", () => {
  const env: NodeJS.ProcessEnv = { SET: 'blue-horse' };
  const redactor = createRedactor({ secretValues: [env.UNSET, env.SET], pii: undefined });
  expect(redactor.text('undefined blue-horse')).toBe('undefined [REDACTED:secret]');
});
