import '@aepkit/testkit/home-guard';

import { expect, it } from 'vitest';

import { describeCause, describeResponse, describeUnreachable } from '../src/connection-errors.js';
import type { Context } from '../src/context.js';

it.each([
  [409, { error: 'cannot-end', detail: 'quit it in its terminal' }, 'quit it in its terminal'],
  [
    401,
    { error: 'unauthorized', detail: 'no token' },
    "no token. Set AEP_TOKEN to a token for this collector, or unset it if that's your own",
  ],
  [401, { error: 'unauthorized', detail: 'the URL redirects to b' }, 'the URL redirects to b'],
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

it.each([
  ['UND_ERR_ABORTED', 'Proxy response (407)', /Check HTTPS_PROXY and NO_PROXY$/],
  ['ERR_PROXY_TUNNEL', 'Failed to establish tunnel', /Check HTTPS_PROXY and NO_PROXY$/],
  [undefined, "That's a redirect", /redirect$/],
  ['ECONNREFUSED', 'connect ECONNREFUSED', /Is the endpoint running\?$/],
])('a request that fails with %s, %j gets the advice %s', (code, message, advice) => {
  const cause = new Error('cancelled', { cause: Object.assign(new Error(message), { code }) });
  const problem = describeCause(new TypeError('fetch failed', { cause }));
  expect(describeUnreachable({} as Context, 'https://a', problem)).toMatch(advice);
});
