import { expect, it } from 'vitest';

import { resolveOptions } from '../src/settings.js';

it.each([
  ['nats://a', 'aepkit', { servers: ['a'], token: 'secret' }],
  ['nats://a:1,nats://[::1]:2/', 'aepkit', { servers: ['a:1', '[::1]:2'], token: 'secret' }],
  [
    'tls://a%40b@a,b/team-a',
    'team-a',
    { servers: ['a', 'b'], user: 'a@b', pass: 'secret', tls: {} },
  ],
])('reads %s', (url, name, connection) => {
  const settings = resolveOptions({ url, password: 'secret' });
  expect([settings.name, settings.connection]).toEqual([name, connection]);
});

it.each([
  'secret',
  'nats://',
  'nats://a,,secret',
  'nats://user:secret@a',
  'nats://a,secret@b',
  'nats://a/secret.>',
  'nats://a/secret_state',
  'nats://a?token=secret',
  'tls://a,nats://secret',
])('refuses %s without quoting it', (url) => {
  expect(() => resolveOptions({ url })).toThrow(/^the URL must(?!.*secret)/);
});

it.each([{ replicas: 6 }, { retentionMs: 0 }, { maxBytes: -1 }, { windowBytes: Infinity }])(
  'refuses %o',
  (options) => {
    expect(() => resolveOptions({ url: 'nats://a', ...options })).toThrow(RangeError);
  },
);
