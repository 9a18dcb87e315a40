// Two identical collectors on a real PostgreSQL server, as the page and a phone see them.
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';

import { proveOwner } from '@aepkit/access/owner-token';
import { buildWire, tempDir } from '@aepkit/testkit';
import { callApi, codeIn, createBrowser } from '@aepkit/testkit/browser-keys';
import { startPushService } from '@aepkit/testkit/phone';
import { hasPostgres, startPostgres } from '@aepkit/testkit/postgres';
import { skipUnless } from '@aepkit/testkit/system';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';

import { type MonitorSettings, startMonitor } from '@aepkit/monitor-plugins/monitor';
import { ndjson, post } from '../../monitor/support.js';

const origin = 'https://aep.example';
const TOKEN = 'token-of-the-team-0123456789abcdefghijklmn';
const PATIENT = { timeout: 30_000 };

let server: Awaited<ReturnType<typeof startPostgres>>;

async function startPair(database: string, settings: MonitorSettings = {}) {
  const dir = await tempDir();
  onTestFinished(() => dir.remove());
  writeFileSync(dir.file('password'), server.password, { mode: 0o600 });
  await server.sql('postgres', `CREATE DATABASE ${database}`);
  const start = async (name: string) => {
    const collector = await startMonitor({
      port: 0,
      data: dir.file(name),
      store: new URL(database, server.url).href,
      'store-password-file': dir.file('password'),
      token: TOKEN,
      'public-url': [origin],
      'shutdown-ms': 0,
      'notify-delay-ms': 0,
      ...settings,
    });
    onTestFinished(() => collector.close());
    const token = (await proveOwner(dir.file(name, 'owner-token')))?.token;
    const asOwner = (method: string, path: string) =>
      callApi(collector.url, method, path, { token });
    const createCode = async () =>
      codeIn((await asOwner('POST', 'browser-keys/phone-codes')).body.address!);
    return { ...collector, asOwner, createCode };
  };
  return [await start('a'), await start('b')] as const;
}

/** A webhook that never responds to its first `hanging` requests. */
async function startWebhook(hanging = 0) {
  const messages: { session: string; buttons: { body: string }[] }[] = [];
  const webhook = createServer((request, response) => {
    void json(request).then(
      (message) => messages.push(message as never) > hanging && response.end(),
    );
  });
  await once(webhook.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => webhook.close().closeAllConnections());
  return { messages, url: `http://127.0.0.1:${(webhook.address() as AddressInfo).port}` };
}

async function ask(url: string, session: string): Promise<void> {
  const time = new Date().toISOString();
  const question = buildWire({
    type: 'attention.requested',
    session,
    time,
    data: { kind: 'input' },
  });
  await post(url, ndjson([question]), { authorization: `Bearer ${TOKEN}` });
}

describe('collectors as replicas', { timeout: 120_000 }, () => {
  skipUnless(
    hasPostgres || process.env.CI !== undefined,
    'needs PostgreSQL. On Debian: apt-get install postgresql',
  );
  beforeAll(async () => {
    server = await startPostgres();
  }, 120_000);
  afterAll(() => server.remove());

  it('a code and a nonce work once at any collector, and a revoked key at none', async () => {
    const [a, b] = await startPair('pairing');
    const [code, unused] = [await a.createCode(), await a.createCode()];
    const racers = await Promise.all(
      [b, a, b, a].map(({ url }) => createBrowser(url, code, origin)),
    );
    expect(racers.map(({ status }) => status).sort()).toEqual([201, 403, 403, 403]);
    const browser = racers.find(({ status }) => status === 201)!;

    const nonce = (await callApi(a.url, 'POST', 'browser-keys/nonces')).body.nonce!;
    const { token } = (await browser.signIn(b.url, { origin, nonce })).body;
    const stream = await fetch(`${a.url}/api/changes`, {
      headers: { authorization: `Bearer ${token}` },
    });
    expect(stream.status).toBe(200);
    for (const refused of [nonce, 'made-up']) {
      expect((await browser.signIn(a.url, { origin, nonce: refused })).status).toBe(403);
    }

    const stored = JSON.stringify(await server.sql('pairing', 'TABLE aepkit.plugin_state'));
    expect([browser.id, unused, token!].map((text) => stored.includes(text))).toEqual([
      true,
      false,
      false,
    ]);

    await b.asOwner('DELETE', `browser-keys/${browser.id}`);
    expect((await callApi(a.url, 'GET', 'sessions', { token })).status).toBe(401);
    await expect(stream.text()).rejects.toThrow();
  });

  it('a browser is refused while its key cannot be checked, and its token expires', async () => {
    const [a, b] = await startPair('refusals');
    const browser = await createBrowser(b.url, await a.createCode(), origin);
    const { token } = (await browser.signIn(a.url, { origin })).body;
    const status = async () => (await callApi(b.url, 'GET', 'sessions', { token })).status;
    await server.sql('refusals', 'ALTER TABLE aepkit.plugin_state RENAME TO hidden');
    expect(await status()).toBe(503);
    await server.sql('refusals', 'ALTER TABLE aepkit.hidden RENAME TO plugin_state');
    expect(await status()).toBe(200);
    onTestFinished(() => void vi.useRealTimers());
    vi.setSystemTime(Date.now() + 3_600_000);
    expect(await status()).toBe(401);
  });

  it('a phone gets each push once, even after the collector it subscribed at is gone', async () => {
    using service = await startPushService();
    const [a, b] = await startPair('push', { 'push-services': [service.origin] });
    const phone = await createBrowser(b.url, await a.createCode(), origin);
    const { token } = (await phone.signIn(a.url, { origin })).body;
    // The page repeats its subscription on each visit.
    for (const { url } of [a, b]) {
      await callApi(url, 'PUT', 'push', { token, body: service.subscription });
    }
    for (const [index, { url }] of [a, b, a, b].entries()) await ask(url, `s${index}`);
    const sql =
      "SELECT json_array_length(json::json -> 'questions') || ' sent' FROM aepkit.plugin_state";
    await expect
      .poll(async () => JSON.stringify(await server.sql('push', sql)), PATIENT)
      .toContain('4 sent');
    await a.close();
    await ask(b.url, 'last');
    await vi.waitUntil(() => new Set(service.pushes.map(({ text }) => text)).size === 6, PATIENT);
    expect(service.pushes).toHaveLength(6);
    expect(new Set(service.pushes.map(({ sender }) => sender)).size).toBe(1);
  });

  it('another collector sends a notification whose sender hangs', async () => {
    const { url, messages } = await startWebhook(1);
    const [a] = await startPair('standby', {
      'notify-webhook': url,
      'notify-webhook-secret': TOKEN,
    });
    // The sender must not be the one that tries again.
    const timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(new AbortController().signal);
    onTestFinished(() => timeout.mockRestore());
    const sessions = () => messages.map(({ session }) => session);
    await ask(a.url, 'first');
    await vi.waitUntil(() => messages[0], PATIENT);
    await ask(a.url, 'second');
    await expect.poll(sessions, PATIENT).toEqual(['first', 'second']);
    const expire = `UPDATE aepkit.plugin_state SET version = DEFAULT, json = regexp_replace(json, '"until":[0-9]+', '"until":1')`;
    await server.sql('standby', expire);
    await expect.poll(sessions, PATIENT).toEqual(['first', 'second', 'first']);
  });

  it('a button works once, at any collector', async () => {
    const { url, messages } = await startWebhook();
    const [a, b] = await startPair('buttons', {
      'notify-webhook': url,
      'notify-webhook-secret': TOKEN,
      'notify-buttons': 'public-url',
    });
    for (const targets of [[b], [a, b, a, b]]) {
      await a.asOwner('POST', 'notifications/test');
      const body = JSON.parse(messages.flatMap(({ buttons }) => buttons).at(-1)!.body) as object;
      const presses = await Promise.all(
        targets.map((at) => callApi(at.url, 'POST', 'notifications/decision', { body })),
      );
      expect(presses.filter(({ status }) => status === 200)).toHaveLength(1);
    }
  });
});
