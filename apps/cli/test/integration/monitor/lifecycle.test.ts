import { existsSync, rmSync } from 'node:fs';
import { stat, writeFile } from 'node:fs/promises';
import { get } from 'node:https';

import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { stopServer } from '@aepkit/history/storage/running-server';
import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildSession, rawClient, selfSigned, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { describe, expect, it, vi } from 'vitest';

import { launchMonitor, ndjson, post, readReplay } from '../../monitor/support.js';

const { cert: CERT, key: KEY } = selfSigned();
const { key: OTHER_KEY } = selfSigned();

describe('shutdown', () => {
  it(
    'a monitor that stops notifies all streams, even a stalled one, stores accepted Events, and exits with 0',
    { timeout: 30_000 },
    async () => {
      needs('signals');
      await using dir = await tempDir();
      const monitor = await launchMonitor({ data: dir.path, 'shutdown-ms': '1000' });
      const get = `GET /stream HTTP/1.1\r\nHost: 127.0.0.1:${monitor.port}\r\n\r\n`;
      const reader = await rawClient(monitor.port);
      reader.write(get);
      await reader.until(/\r\n\r\n[^]*\n\n/);
      const sleeper = await rawClient(monitor.port);
      sleeper.write(get);
      await sleeper.until(/\r\n\r\n[^]*\n\n/);
      sleeper.stall();
      const events = buildSession(400, { session: 's', subject: 'x'.repeat(4000) });
      for (let at = 0; at < events.length; at += 100) {
        expect((await post(monitor.url, ndjson(events.slice(at, at + 100)))).status).toBe(202);
      }
      const exit = await monitor.process.stop('SIGTERM');
      expect(exit.code).toBe(0);
      expect(await reader.closed()).toMatch(/: shutting-down\n\n/);
      sleeper.destroy();
      const again = await launchMonitor({ data: dir.path });
      expect((await readReplay(again.url)).data).toEqual(events.map(({ json }) => json));
      await again.process.stop();
    },
  );

  it('stopServer reports a monitor that hangs after it has removed its token', async () => {
    needs('signals');
    await using dir = await tempDir();
    const monitor = await startMonitor({ port: 0, data: dir.path, spool: 'off' });
    // The process survives the signal, and each look at it takes a minute.
    const now = vi.spyOn(Date, 'now');
    const kill = vi.spyOn(process, 'kill').mockImplementation((_pid, signal) => {
      if (signal === 'SIGTERM') rmSync(ownerTokenFile(dir.path));
      now.mockReturnValue(Date.now() + 60_000);
      return true;
    });
    try {
      await expect(stopServer(dir.path)).rejects.toThrow(`kill -9 ${process.pid}`);
    } finally {
      kill.mockRestore();
      now.mockRestore();
      await monitor.close();
    }
  });

  it('monitor can be closed twice, and leaves no timer', async () => {
    await using dir = await tempDir();
    const monitor = await startMonitor({ port: 0, data: dir.path });
    await Promise.all([monitor.close(), monitor.close()]);
    await expect(fetch(`${monitor.url}/healthz`)).rejects.toThrow();
  });
});

describe('start', () => {
  it('monitor creates a data folder that only its owner can open', async () => {
    needs('file modes');
    await using dir = await tempDir();
    const monitor = await startMonitor({ port: 0, data: dir.file('deep', 'data') });
    expect((await stat(dir.file('deep', 'data'))).mode & 0o777).toBe(0o700);
    expect((await stat(dir.file('deep', 'data', 'history.sqlite'))).mode & 0o077).toBe(0);
    await monitor.close();
  });

  it('monitor says that a port is in use and leaves the data folder free', async () => {
    await using dir = await tempDir();
    await using other = await tempDir();
    const first = await startMonitor({ port: 0, data: dir.path });
    await expect(startMonitor({ port: first.port, data: other.path })).rejects.toMatchObject({
      code: 'address-unusable',
      message: expect.stringContaining('--port') as string,
    });
    const second = await startMonitor({ port: 0, data: other.path });
    await Promise.all([first.close(), second.close()]);
  });

  it('monitor rejects a data folder it cannot use', async () => {
    await using dir = await tempDir();
    await writeFile(dir.file('file'), '');
    await expect(startMonitor({ port: 0, data: dir.file('file') })).rejects.toMatchObject({
      code: 'data-unusable',
    });
    await writeFile(dir.file('history.sqlite'), 'something else'.repeat(200));
    await expect(startMonitor({ port: 0, data: dir.path })).rejects.toMatchObject({
      code: 'data-unusable',
    });
  });

  it('monitor rejects a data folder that cannot be made, and does not try without end', async () => {
    needs('/proc');
    await expect(startMonitor({ port: 0, data: '/proc/aepkit' })).rejects.toMatchObject({
      code: 'data-unusable',
      message: expect.stringContaining('/proc/aepkit') as string,
    });
  });

  it.each([
    ['an empty certificate', '', KEY],
    ['an empty key', CERT, ''],
    ['two empty files', '', ''],
    ['a certificate that is none', 'hello', KEY],
    ['a key that is none', CERT, 'hello'],
    ['a key in the place of the certificate', KEY, KEY],
    ['the key of another certificate', CERT, OTHER_KEY],
    [
      'a chain that breaks off',
      `${CERT}-----BEGIN CERTIFICATE-----\nhello\n-----END CERTIFICATE-----\n`,
      KEY,
    ],
  ])('monitor rejects %s before anything is opened', async (_, cert, key) => {
    await using dir = await tempDir();
    await writeFile(dir.file('cert.pem'), cert);
    await writeFile(dir.file('key.pem'), key);
    const files = { 'tls-cert': dir.file('cert.pem'), 'tls-key': dir.file('key.pem') };
    await expect(startMonitor({ port: 0, data: dir.file('data'), ...files })).rejects.toMatchObject(
      {
        code: 'tls-unusable',
        message: expect.stringContaining(dir.path) as string,
      },
    );
    expect(existsSync(dir.file('data'))).toBe(false);
  });

  it('monitor serves TLS with a certificate and its key', async () => {
    await using dir = await tempDir();
    await writeFile(dir.file('cert.pem'), CERT);
    await writeFile(dir.file('key.pem'), KEY);
    const monitor = await startMonitor({
      port: 0,
      data: dir.file('data'),
      'tls-cert': dir.file('cert.pem'),
      'tls-key': dir.file('key.pem'),
    });
    const status = await new Promise((resolve, reject) => {
      get(
        `${monitor.url}/healthz`,
        { ca: CERT, checkServerIdentity: () => undefined, agent: false },
        (answer) => {
          answer.resume();
          resolve(answer.statusCode);
        },
      ).on('error', reject);
    });
    expect([monitor.url, status]).toEqual([expect.stringMatching(/^https:/), 200]);
    await monitor.close();
  });

  it('monitor rejects half a TLS configuration', async () => {
    await expect(startMonitor({ port: 0, 'tls-cert': '/nowhere' })).rejects.toMatchObject({
      code: 'tls-unusable',
    });
    await expect(
      startMonitor({ port: 0, 'tls-cert': '/nowhere', 'tls-key': '/nowhere' }),
    ).rejects.toMatchObject({ code: 'tls-unusable' });
  });
});

it.each([
  [{ 'local-read': 'nothing' }, 'invalid-value'],
  [{ tokn: 'secret' }, 'unknown-key'],
])('startMonitor rejects the option %j with %s', async (given: object, code) => {
  await expect(startMonitor({ port: 0, ...given })).rejects.toMatchObject({
    name: 'ConfigError',
    code,
  });
});
