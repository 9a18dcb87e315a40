import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';

import { ownerTokenFile, writeOwnerToken } from '@aepkit/access/internal/owner-token';
import { reservePort, selfSigned, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { lockFile } from '../src/prepare-file.js';
import { historyFile } from '../src/storage/data-folder.js';
import { stopServer } from '../src/storage/running-server.js';

const REFUSAL = `process ${process.pid} seems to be using`;
const refuseToken: RequestListener = (_request, response) => response.writeHead(401).end();

async function listen(server: ReturnType<typeof createServer>, scheme = 'http'): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** The token file names this very process, which a wrong signal would end. */
async function stopAt(url: string): Promise<boolean> {
  await using dir = await tempDir();
  await writeOwnerToken(ownerTokenFile(dir.path), { url, token: 't'.repeat(43), pid: process.pid });
  return await stopServer(dir.path);
}

it('a stop has nothing to do if the port is closed, or its server refuses the token', async () => {
  expect(await stopAt(`http://127.0.0.1:${await reservePort()}`)).toBe(false);
  expect(await stopAt(await listen(createServer(refuseToken)))).toBe(false);
});

it("a stop fails, and names the process, if it can't accept the server's certificate", async () => {
  const url = await listen(createTlsServer(selfSigned('aep.example'), refuseToken), 'https');
  await expect(stopAt(url)).rejects.toThrow(REFUSAL);
});

it('a stop fails, and names the process, if the server hangs', async () => {
  const deadline = new AbortController();
  using _timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(deadline.signal);
  await expect(stopAt(await listen(createServer(() => deadline.abort())))).rejects.toThrow(REFUSAL);
});

it('a stop fails while a monitor without a token file still has its history open', async () => {
  await using dir = await tempDir();
  writeFileSync(historyFile(dir.path), '');
  const unlock = lockFile(historyFile(dir.path));
  let now = 0;
  using _clock = vi.spyOn(Date, 'now').mockImplementation(() => (now += 10_000));
  await expect(stopServer(dir.path)).rejects.toThrow('still has');
  unlock();
  expect(await stopServer(dir.path)).toBe(false);
});
