import https from 'node:https';

import { expect, it, onTestFinished, vi } from 'vitest';

import { proxyOptions } from '../src/proxy.js';

const PROXY = 'http://proxy.example:3128';
const OTHER = 'http://other.example:3128';
const TARGET = 'wss://aep.corp.example/socket';

/** Returns the proxy for a URL, in a process that started with `NODE_USE_ENV_PROXY` and `env`. */
function proxyFor(url: string, env: Record<string, string> | undefined): string | undefined {
  const { globalAgent } = https;
  onTestFinished(() => {
    https.globalAgent = globalAgent;
  });
  https.globalAgent = new https.Agent({ proxyEnv: env });
  return (proxyOptions(url).agent as https.Agent | undefined)?.options.proxyEnv?.https_proxy;
}

it.each<Record<string, string>>([
  { HTTPS_PROXY: PROXY, HTTP_PROXY: OTHER },
  { https_proxy: PROXY, HTTPS_PROXY: OTHER },
  { HTTPS_PROXY: '', HTTP_PROXY: PROXY },
  { http_proxy: PROXY, HTTP_PROXY: OTHER },
  { HTTPS_PROXY: PROXY, no_proxy: '', NO_PROXY: '*' },
])('a socket picks the same proxy as fetch from %j', (env) => {
  expect(proxyFor(TARGET, env)).toBe(PROXY);
});

it('a socket stays direct unless Node was told to use a proxy, and there is one', () => {
  vi.stubEnv('HTTPS_PROXY', PROXY);
  expect(proxyFor(TARGET, undefined)).toBeUndefined();
  expect(proxyFor(TARGET, {})).toBeUndefined();
});

it.each(['wss://localhost', 'wss://127.0.0.2:8787', 'wss://[::1]', 'ws://aep.example', 'no URL'])(
  'a socket to %s never uses the proxy',
  (url) => {
    expect(proxyFor(url, { HTTP_PROXY: PROXY })).toBeUndefined();
  },
);

it.each([
  '*',
  'aep.corp.example',
  'CORP.example',
  '.corp.example',
  '*.corp.example',
  'corp.example:443',
  'one, two corp.example,',
])('NO_PROXY=%s exempts aep.corp.example', (NO_PROXY) => {
  expect(proxyFor(TARGET, { HTTPS_PROXY: PROXY, NO_PROXY })).toBeUndefined();
});

it.each([',', 'orp.example', 'aep.corp', 'corp.example:8787', 'eu.aep.corp.example'])(
  "NO_PROXY=%s doesn't exempt aep.corp.example",
  (NO_PROXY) => {
    expect(proxyFor(TARGET, { HTTPS_PROXY: PROXY, NO_PROXY })).toBe(PROXY);
  },
);
