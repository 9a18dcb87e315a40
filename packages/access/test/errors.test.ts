import { expect, it } from 'vitest';

import { AccessConfigError, AccessError, type AccessErrorCode } from '../src/index.js';

it('AccessError has these codes and statuses', () => {
  const statuses: Record<AccessErrorCode, number> = {
    'missing-token': 401,
    'invalid-token': 401,
    'expired-token': 401,
    'query-token-not-allowed': 401,
    'insufficient-scope': 403,
    'proof-needed': 403,
    'host-not-allowed': 421,
    'origin-not-allowed': 403,
    'proxied-without-token': 403,
    'not-logged-in': 401,
    'reserved-name': 403,
    'login-failed': 503,
  };
  for (const [code, status] of Object.entries(statuses)) {
    const error = new AccessError(code as AccessErrorCode, 'why');
    expect([error.name, error.code, error.status, error.wwwAuthenticate]).toEqual([
      'AccessError',
      code,
      status,
      status === 401 ? 'Bearer' : undefined,
    ]);
  }
});

it('instanceof recognises an AccessError of another copy of the package', () => {
  expect(Object.assign(new Error('why'), { name: 'AccessError', status: 403 })).toBeInstanceOf(
    AccessError,
  );
  expect(Object.assign(new Error('why'), { name: 'AccessError' })).not.toBeInstanceOf(AccessError);
  expect({ name: 'AccessError', status: 403 }).not.toBeInstanceOf(AccessError);
});

it('AccessConfigError has name, code and line', () => {
  const error = new AccessConfigError('invalid-line', 'line 3: what', 3);
  expect([
    error.name,
    error.code,
    error.line,
    new AccessConfigError('invalid-host', 'x').line,
  ]).toEqual(['AccessConfigError', 'invalid-line', 3, undefined]);
});
