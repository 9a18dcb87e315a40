import { expect, it } from 'vitest';

import { EmitterError, EpochStoreError, TransportError } from '../src/errors.js';

it('an error has a name, a code and the path of the invalid member', () => {
  const error = new EmitterError('invalid-payload', 'is wrong', { path: '$.data.a', cause: 'c' });
  expect([error.name, error.code, error.path, error.message, error.cause, error.issues]).toEqual([
    'EmitterError',
    'invalid-payload',
    '$.data.a',
    '$.data.a: is wrong',
    'c',
    [],
  ]);
  const failure = new TransportError('down', { retryable: true, retryAfterMs: 5 });
  expect([
    failure.name,
    failure.retryable,
    failure.accepted,
    failure.index,
    failure.retryAfterMs,
    failure.code,
  ]).toEqual(['TransportError', true, 0, undefined, 5, undefined]);
  expect(new EpochStoreError('closed', 'x').name).toBe('EpochStoreError');
});
