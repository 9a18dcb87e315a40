import { parseEvent } from '@aepkit/envelope';
import { toWireEvents } from '@aepkit/envelope/internal';
import { expect, it } from 'vitest';

import { EmitterError, EpochStoreError, toSendFailure, TransportError } from '../src/errors.js';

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

it.each([
  ['an invalid Event in the batch is final', () => toWireEvents(['{}']), false],
  ["a reply that a transport can't parse is retried", () => parseEvent('<html>'), true],
])('%s', async (_, fail, retryable) => {
  const error = await Promise.resolve()
    .then<unknown>(fail)
    .catch((thrown: unknown) => thrown);
  expect(toSendFailure(error, 1)).toMatchObject({ retryable });
});
