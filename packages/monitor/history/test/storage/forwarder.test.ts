import '@aepkit/testkit/home-guard';

import { expect, it } from 'vitest';

import { describeSendError } from '../../src/storage/forwarder.js';

const fetchFailed = (cause: Error) => new TypeError('fetch failed', { cause });
const refusedTunnel = new Error('Proxy response (407) !== 200 when HTTP Tunneling');

it.each([
  ['Proxy response (407)', fetchFailed(new Error('cancelled', { cause: refusedTunnel }))],
  ['connect ECONNREFUSED', fetchFailed(new Error('connect ECONNREFUSED'))],
  ['the connection failed', fetchFailed(new AggregateError([]))],
  ['Check the token', new Error('Check the token', { cause: new Error('401') })],
])('a failed request is explained with "%s"', (reason, error) => {
  expect(describeSendError(error)).toContain(reason);
});
