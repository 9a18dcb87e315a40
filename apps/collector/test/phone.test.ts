// Settings that change while the collector runs, and the way to a phone. Tailscale, the push
// service and systemd are stand-ins.
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';

import { boolean, ConfigError, integer } from '@aepkit/config';
import { Installation } from '@aepkit/installation';
import { definePlugin } from '@aepkit/plugin';
import { buildWire, type TempDir, tempDir } from '@aepkit/testkit';
import {
  type FakeTailscale,
  fakeTailscale,
  type PushService,
  startPushService,
  TAILNET_HOST,
} from '@aepkit/testkit/phone';
import { needs, stubHome } from '@aepkit/testkit/system';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';

import { type Collector, startCollector } from '../src/index.js';
import { createBrowser } from './browser-support.js';
import { asOwner, ndjson, post } from './support.js';

vi.setConfig({ testTimeout: 60_000 });

const ORIGIN = `https://${TAILNET_HOST}`;
const PATIENCE = { timeout: 30_000 };
const THROUGH_TUNNEL = { 'x-forwarded-for': '100.64.0.2' };

type Headers = Readonly<Record<string, string>>;

let home: TempDir;
let collector: Collector;
let owner: Headers;
let tailscale: FakeTailscale;
let service: PushService;

const volumes: number[] = [];
const strangersPlugin = definePlugin({
  name: 'bell',
  settings: {
    volume: integer({ default: 1, live: true, editable: true, help: 'Volume.' }),
    muted: boolean({ default: false, live: true, help: 'Not for the page.' }),
  },
  check({ volume }) {
    if (volume <= 10) return;
    throw new ConfigError('invalid-value', 'volume', undefined, 'volume is too high');
  },
  setup: () => ({ reload: ({ volume }) => void volumes.push(volume) }),
});

async function start(): Promise<void> {
  const sources = { userConfig: home.file('config.toml') };
  collector = await startCollector(
    {
      port: 0,
      data: home.file('data'),
      spool: 'off',
      'shutdown-ms': 100,
      plugins: [strangersPlugin],
      'push-services': [service.origin],
      'notify-delay-ms': 0,
    },
    { program: { sources, hookCommand: import.meta.filename, main: '/aep.js' }, page: home.path },
  );
  owner = await asOwner(collector);
}

beforeEach(async () => {
  home = await tempDir();
  await writeFile(home.file('config.toml'), '', { mode: 0o600 });
  tailscale = fakeTailscale(home.file('bin'));
  await writeFile(home.file('service-worker.js'), 'registration.showNotification()');
  service = await startPushService();
  stubHome(home.path);
  vi.stubEnv('PATH', home.file('bin'));
  vi.stubEnv('AEP_STATE', home.file('state'));
  vi.stubEnv('XDG_CONFIG_HOME', undefined);
  await start();
});

afterEach(async () => {
  vi.restoreAllMocks();
  await collector.close();
  service[Symbol.dispose]();
  vi.unstubAllEnvs();
  await home.remove();
});

/** Returns the body of the response, with its `status`. */
async function api(
  route: string,
  body?: object,
  headers = owner,
): Promise<Record<string, unknown>> {
  const [method = '', path = ''] = route.split(' ');
  const init = { method, headers, body: body === undefined ? null : JSON.stringify(body) };
  const response = await fetch(`${collector.url}/api/${path}`, init);
  return { ...((await response.json()) as object), status: response.status };
}

const readSettings = () => readFile(home.file('config.toml'), 'utf8');
const findCode = (address: unknown): string => String(address).split('#code=')[1] ?? '';
const createPhoneCode = async (headers = owner) =>
  findCode((await api('POST browser-keys/phone-codes', undefined, headers)).address);

async function signIn(code: string, origin: string): Promise<{ id: string; headers: Headers }> {
  const browser = await createBrowser(collector.url, code, origin);
  const { body } = await browser.signIn(collector.url, { origin });
  return { id: browser.id, headers: { authorization: `Bearer ${body.token}` } };
}

async function pairPhone(): Promise<{ id: string; headers: Headers }> {
  await api('PUT settings', { 'public-url': [ORIGIN] });
  const { id, headers } = await signIn(await createPhoneCode(), ORIGIN);
  return { id, headers: { ...headers, ...THROUGH_TUNNEL } };
}

describe('settings', () => {
  it('the plugin of a stranger gets a new value, unless its check rejects it or the setting is not editable', async () => {
    expect(await api('PUT settings', { volume: 5 })).toMatchObject({
      settings: { volume: { value: 5, origin: 'file', plugin: 'bell' } },
    });
    for (const body of [{ volume: 11 }, { muted: true }, { 'notify-command': ['sh'] }]) {
      expect(await api('PUT settings', body)).toMatchObject({ error: 'invalid-setting' });
    }
    expect([volumes.at(-1), await readSettings()]).toEqual([5, 'volume = 5\n']);
  });

  it('a secret is in no response and not in the audit log', async () => {
    const url = 'https://hooks.slack.com/services/T0/B0/swordfish';
    const responses = [
      await api('PUT settings', { 'notify-slack': url }),
      await api('PUT settings', { 'notify-discord': url }),
      await api('GET audit'),
    ];
    expect(responses.map(({ status }) => status)).toEqual([200, 400, 200]);
    expect(JSON.stringify(responses)).not.toContain('swordfish');
  });

  it('a stored token goes to no other server, unless the same change sets it again', async () => {
    const put = (url: string | null, more = {}) =>
      api('PUT settings', { 'notify-ntfy': url, ...more });
    const rejected = { status: 400, error: 'invalid-setting' };
    await put('https://ntfy.example/a', { 'notify-ntfy-token': 'tk_mine' });
    const saved = await readSettings();
    for (const url of ['https://thief.example/a', 'https://ntfy.example:8443/a']) {
      expect(await put(url)).toMatchObject(rejected);
    }
    expect(await readSettings()).toBe(saved);
    expect(await put('https://ntfy.example/b')).toMatchObject({ status: 200 });

    // Two steps are no way around it.
    expect(await put(null)).toMatchObject({ status: 200 });
    expect(await put('https://thief.example/a')).toMatchObject(rejected);

    for (const [url, token] of [
      ['https://second.example/a', 'tk_new'],
      ['https://third.example/a', null],
    ] as const) {
      expect(await put(url, { 'notify-ntfy-token': token })).toMatchObject({ status: 200 });
    }
    expect(await put('https://fourth.example/a')).toMatchObject({ status: 200 });
  });

  it('a new limit of the history needs no restart, and deletes nothing before it is applied', async () => {
    await post(collector.url, ndjson([buildWire({ session: 'old' })]), owner);
    await api('PUT settings', { 'keep-days': 1 });
    vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 2 * 86_400_000);
    expect(await api('GET storage')).toMatchObject({ sessions: 1 });
    expect(await api('POST prune')).toMatchObject({ sessions: 1 });
  });

  it('the page registers the login service without starting or stopping a collector', async () => {
    needs('systemd');
    expect(await api('PUT setup/service')).toMatchObject({ error: 'no-service' });
    vi.spyOn(Installation.prototype, 'keep').mockResolvedValue(undefined);
    await writeFile(home.file('bin/systemctl'), '#!/bin/sh\necho "$*" >> "$0.log"\n', {
      mode: 0o755,
    });

    const unit = home.file('.config/systemd/user/aepkit.service');
    expect(await api('PUT setup/service')).toMatchObject({ installed: true, file: unit });
    expect(await api('DELETE setup/service')).toMatchObject({ installed: false });
    expect(await readFile(home.file('bin/systemctl.log'), 'utf8')).toMatch(
      /\n--user enable aepkit\n--user disable aepkit\n$/,
    );
  });
});

describe('a public address', () => {
  it('callers without a key lose their rights while there is a public address, and a phone loses its rights with it', async () => {
    const readAs = async (headers: Headers) =>
      (await api('GET sessions', undefined, headers)).status;
    expect(await api('PUT settings', { 'public-url': ['http://aep.example'] })).toMatchObject({
      detail: expect.stringContaining('https') as string,
    });
    const phone = await pairPhone();
    expect([await readAs({}), await readAs(phone.headers)]).toEqual([401, 200]);
    expect(await readAs({ ...owner, ...THROUGH_TUNNEL })).toBe(401);
    await api('PUT settings', { 'public-url': ['https://other.example'] });
    expect(await readAs(phone.headers)).toBe(401);
    await api('PUT settings', { 'public-url': null });
    expect([await readAs({}), await readAs(THROUGH_TUNNEL)]).toEqual([200, 403]);
  });

  it('a phone can neither change settings nor pair another phone, even if its proxy hides itself', async () => {
    const { authorization = '' } = (await pairPhone()).headers;
    for (const route of [
      'GET settings',
      'PUT settings',
      'DELETE tailscale',
      'POST browser-keys/phone-codes',
      'GET push',
    ]) {
      expect(await api(route, undefined, { authorization }), route).toMatchObject({ status: 403 });
    }
  });

  it('a code for a phone works only at the public address, for ten minutes, and ends with the browser that created it', async () => {
    await api('PUT settings', { 'public-url': [ORIGIN] });
    const { url } = collector;
    const desk = await signIn(findCode((await api('POST browser-keys/codes')).path), url);
    const use = async (code: string, origin = ORIGIN) =>
      (await createBrowser(url, code, origin)).status;
    expect(await use(await createPhoneCode(desk.headers))).toBe(201);
    expect(await use(await createPhoneCode(desk.headers), url)).toBe(403);

    const [orphan, late] = [await createPhoneCode(desk.headers), await createPhoneCode()];
    await api(`DELETE browser-keys/${desk.id}`);
    expect(await use(orphan)).toBe(403);
    vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 600_001);
    expect(await use(late)).toBe(403);
  });

  it('only a phone gets the service worker of the page, and the collector treats a local worker at that path as foreign', async () => {
    const phone = await pairPhone();
    const load = async (path: string, headers: Headers) =>
      (
        await fetch(collector.url + path, { headers: { 'service-worker': 'script', ...headers } })
      ).text();
    expect(await load('/service-worker.js', THROUGH_TUNNEL)).toContain('showNotification');
    expect(await load('/other.js', THROUGH_TUNNEL)).toContain('unregister');
    expect(await api('GET sessions', undefined, phone.headers)).toMatchObject({ status: 200 });
    expect(await load('/service-worker.js', {})).toContain('unregister');
    expect(await api('GET sessions', undefined, phone.headers)).toMatchObject({ status: 401 });
  });
});

describe('Tailscale', () => {
  // On macOS, the real app would be found.
  needs('the programs of Linux');

  it('aepkit serves on a port that is neither in use nor a funnel, and takes that back', async () => {
    tailscale.set('serve.json', {
      TCP: { 443: {} },
      AllowFunnel: { [`${TAILNET_HOST}:8443`]: true },
    });
    expect(await api('PUT tailscale')).toMatchObject({ url: `${ORIGIN}:10000` });
    expect(await api('PUT tailscale')).toMatchObject({ url: `${ORIGIN}:10000` });
    expect(tailscale.findTarget(10_000)).toBe(collector.url);
    expect(await readSettings()).toContain(`public-url = [ "${ORIGIN}:10000" ]`);
    await api('DELETE tailscale');
    expect(tailscale.findTarget(10_000)).toBeUndefined();
    expect(await readSettings()).not.toContain('public-url');
  });

  it('aepkit leaves its address alone if that leads to another program by now', async () => {
    await api('PUT tailscale');
    tailscale.set('serve.json', {
      Web: { [`${TAILNET_HOST}:443`]: { Handlers: { '/': { Proxy: 'mine' } } } },
    });
    await api('DELETE tailscale');
    expect(tailscale.findTarget()).toBe('mine');
  });

  it.each([
    ['status.json', { BackendState: 'Stopped' }, 'tailscale up'],
    ['status.json', { BackendState: 'Running', CertDomains: null }, 'HTTPS certificates'],
    ['denied', {}, '--operator'],
  ] as const)(
    'if Tailscale has %s %j, aepkit names the remedy and changes nothing',
    async (name, content, remedy) => {
      tailscale.set(name, content);
      expect((await api('PUT tailscale')).detail).toContain(remedy);
      expect(await readSettings()).not.toContain('public-url');
      expect(existsSync(home.file('data/tailscale.json'))).toBe(false);
    },
  );
});

describe('Web Push', () => {
  const test = async () => (await api('POST notifications/test?channel=push')).results;

  it('a phone gets encrypted notifications, also after a restart, until its key is removed', async () => {
    const phone = await pairPhone();
    const { publicKey } = await api('GET push', undefined, phone.headers);
    await api('PUT push', service.subscription, phone.headers);
    const time = new Date().toISOString();
    const data = { kind: 'input', prompt: 'Which password?' };
    const question = buildWire({
      session: 'shop',
      type: 'attention.requested',
      capture: 'redacted',
      data,
      time,
    });
    await post(collector.url, ndjson([question]), owner);

    const push = await vi.waitUntil(() => service.pushes[1], PATIENCE);
    expect(push).toMatchObject({ sender: publicKey, headers: { urgency: 'high' } });
    expect(push.text).toContain(`${ORIGIN}/s/`);
    expect(push.text).not.toContain('password');

    await collector.close();
    await start();
    expect(await test()).toMatchObject([{ device: 'Firefox on Linux', error: null }]);
    expect(service.pushes.at(-1)?.sender).toBe(publicKey);
    await api(`DELETE browser-keys/${phone.id}`);
    expect(await test()).toEqual([]);
  });

  it('a subscription that its service no longer knows is removed', async () => {
    await api('PUT push', service.subscription, (await pairPhone()).headers);
    service.status = 410;
    expect(await test()).toMatchObject([{ error: expect.stringContaining('410') as string }]);
    expect(await test()).toEqual([]);
  });

  it('a phone cannot make the collector post to another host, or store keys that do not work', async () => {
    const { headers } = await pairPhone();
    using inner = await startPushService();
    const broken = { ...service.subscription, keys: { p256dh: 'a', auth: 'b' } };
    for (const body of [inner.subscription, broken]) {
      expect(await api('PUT push', body, headers)).toMatchObject({ error: 'push-failed' });
    }
    expect([inner.pushes, await test()]).toEqual([[], []]);
  });

  it('the browser of a token gets no notifications, because they are about the sessions of all', async () => {
    await api('PUT settings', { 'public-url': [ORIGIN] });
    const token = 'a-configured-token-0123456789';
    await writeFile(home.file('data/tokens'), `guest observe,control ${token}\n`, { mode: 0o600 });
    await collector.reload();
    const { headers } = await signIn(
      await createPhoneCode({ authorization: `Bearer ${token}` }),
      ORIGIN,
    );
    expect(await api('PUT push', service.subscription, headers)).toMatchObject({
      error: 'no-push',
    });
  });
});
