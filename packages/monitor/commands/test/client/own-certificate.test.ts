import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import tls from 'node:tls';

import { createTestHost } from '@aepkit/commands/testing';
import { selfSigned, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { createContext } from '../support.js';

/** Requests `host` from a server whose trusted certificate is for another name. */
async function request(ownerHost: string, host: string) {
  const pair = selfSigned('aep.example');
  const authorities = tls.getCACertificates();
  onTestFinished(() => tls.setDefaultCACertificates(authorities));
  tls.setDefaultCACertificates([pair.cert]);

  await using server = createServer(pair, (_request, response) => response.end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;

  await using home = await tempDir();
  const owner = { url: `https://${ownerHost}:${port}`, token: 'o'.repeat(43), pid: process.pid };
  await writeFile(home.file('owner-token'), JSON.stringify(owner), { mode: 0o600 });
  const { local } = createContext(createTestHost({ env: { AEP_DATA: home.path } }));
  return await local.fetch(`https://${host}:${port}/`, {
    method: 'GET',
    headers: {},
    timeoutMs: 30_000,
  });
}

it("the certificate at the owner's own address may be for any host", async () => {
  expect(await request('127.0.0.1', '127.0.0.1')).toMatchObject({ status: 200 });
});

it.each([
  ['127.0.0.1', 'localhost'],
  ['localhost', 'localhost'],
  ['[::1]', '127.0.0.1'],
])('if the owner is at %s, the certificate of %s has to name it', async (ownerHost, host) => {
  await expect(request(ownerHost, host)).rejects.toMatchObject({
    code: 'ERR_TLS_CERT_ALTNAME_INVALID',
  });
});
