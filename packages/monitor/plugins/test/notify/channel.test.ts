import '@aepkit/testkit/home-guard';

import { afterEach, expect, it, vi } from 'vitest';

import { post } from '../../src/notify/channel.js';

afterEach(() => vi.unstubAllGlobals());

function postTo(body: string): Promise<void> {
  const headers = { 'content-type': 'text/html' };
  vi.stubGlobal('fetch', () => Promise.resolve(new Response(body, { headers })));
  const { signal } = new AbortController();
  return post('https://hooks.example/secret', { body: '{}', signal }, 'Check notify-webhook');
}

it('a login page is not a delivery, and is worth another attempt', async () => {
  await expect(postTo('<html><form>')).rejects.toMatchObject({
    code: 'unavailable',
    message: expect.stringMatching(/^hooks.example answered with a web page/),
  });
});

it('the "ok" of Slack is a delivery, although it is labelled as HTML', async () => {
  await expect(postTo('ok')).resolves.toBeUndefined();
});

it('a failed connection is explained without the code of the system', async () => {
  const cause = { code: 'UND_ERR_SOCKET' };
  vi.stubGlobal('fetch', () => Promise.reject(new TypeError('fetch failed', { cause })));
  const { signal } = new AbortController();
  await expect(post('https://hooks.example/secret', { body: '{}', signal }, '')).rejects.toThrow(
    /^cannot reach hooks.example: the server hung up[^_]*$/,
  );
});
