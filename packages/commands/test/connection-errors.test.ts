import '@aepkit/testkit/home-guard';

import { expect, it } from 'vitest';

import { describeResponse } from '../src/connection-errors.js';

it.each([
  [409, { error: 'cannot-end', detail: 'quit it in its terminal' }, 'quit it in its terminal'],
  [
    401,
    { error: 'unauthorized', detail: 'no token' },
    'no token. Set AEP_TOKEN to a token for this collector',
  ],
  [409, { error: 'busy' }, 'http://a refused this (busy)'],
  [502, undefined, 'http://a responded with 502. Check that this is a collector'],
])('a response with %i and %j is explained in words', (status, body, text) => {
  expect(describeResponse('http://a', status, body)).toBe(text);
});

it.each([
  [403, 'firewall'],
  [308, 'redirect'],
])('a %i that gives no reason suggests a %s', (status, cause) => {
  expect(describeResponse('http://a', status, undefined)).toContain(cause);
});
