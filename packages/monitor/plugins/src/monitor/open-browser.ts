// The page's address contains a pairing code that lets a browser answer agents. Libraries that open
// a browser pass the address as an argument, where other users on the machine can see it. A
// temporary file is no better, because agents can read files.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';

import { findProgram, startProgram } from '@aepkit/agents/installation/programs';
import { ignoreErrors, systemTimers, within } from '@aepkit/utils';

const MAX_WAIT_MS = 60_000;
/** In `/proc/net/tcp`. */
const UID_COLUMN = 7;

/**
 * Opens an address if this machine has a browser. On Linux, `BROWSER` picks the program, and
 * `BROWSER=none` disables this everywhere. Resolves once the browser has the address or has failed,
 * and never rejects.
 */
export async function openBrowser(address: string): Promise<void> {
  const { BROWSER = '', DISPLAY = '', WAYLAND_DISPLAY = '', SSH_CONNECTION } = process.env;
  if (BROWSER === 'none') return;
  if (process.platform === 'linux') {
    if (BROWSER !== '') await openByRedirect(BROWSER, address);
    else if (DISPLAY + WAYLAND_DISPLAY !== '') await openByRedirect('xdg-open', address);
    return;
  }
  // Over SSH, the browser would open on the remote machine's screen.
  if (SSH_CONNECTION !== undefined) return;
  // Any quotes in the address are already percent-encoded.
  const text = `"${address}"`;
  if (process.platform === 'darwin') await run('osascript', ['-'], `open location ${text}`);
  if (process.platform === 'win32') {
    await run('powershell', ['-NoProfile', '-Command', '-'], `Start-Process ${text}`);
  }
}

/**
 * Linux browsers only accept an address as an argument, so we pass a single-use URL that redirects
 * to `address` only for this user's processes. Other users can see the URL but fail that check,
 * while sandboxed agents would pass it but can't see outside processes.
 */
async function openByRedirect(program: string, address: string): Promise<void> {
  const path = `/${randomUUID()}`;
  const done = Promise.withResolvers<undefined>();
  let isUsed = false;
  const server = createServer(({ url, socket }, response) => {
    const getsCode = url === path && !isUsed && readPeerUid(socket) === process.getuid?.();
    const location = getsCode ? address : new URL('.', address).href;
    response.writeHead(302, { location, 'cache-control': 'no-store', connection: 'close' }).end();
    if (!getsCode) return;
    isUsed = true;
    response.on('close', () => done.resolve(undefined));
  });
  try {
    await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  } catch {
    // The user can still copy the address from the terminal.
    return;
  }

  const { port } = server.address() as AddressInfo;
  // The launcher may exit before the browser connects, or keep running as long as the browser.
  void run(program, [`http://127.0.0.1:${port}${path}`]).then((succeeded) => {
    if (!succeeded) done.resolve(undefined);
  });
  await within(systemTimers, MAX_WAIT_MS, done.promise);
  server.close().closeAllConnections();
}

/** Returns the user id at the other end of a connection on 127.0.0.1. */
function readPeerUid({ remoteAddress, remotePort = 0, localPort = 0 }: Socket): number | undefined {
  if (remoteAddress !== '127.0.0.1') return undefined;
  const toHex = (port: number): string => port.toString(16).toUpperCase().padStart(4, '0');
  const endpoints = `0100007F:${toHex(remotePort)} 0100007F:${toHex(localPort)}`;
  const table = ignoreErrors(() => readFileSync('/proc/net/tcp', 'utf8')) ?? '';
  // State 01 is ESTABLISHED. Linux reports root as the owner of any closing connection.
  const row = table.split('\n').find((line) => line.includes(`: ${endpoints} 01 `));
  return row === undefined ? undefined : Number(row.trim().split(/ +/)[UID_COLUMN]);
}

/** Resolves to whether the program exited successfully. It may outlive the monitor. */
async function run(program: string, args: readonly string[], input = ''): Promise<boolean> {
  // A project can set `BROWSER`, so even an absolute path is checked.
  const file = findProgram(program);
  if (file === undefined) return false;
  const child = startProgram(file, args, {
    stdio: ['pipe', 'ignore', 'ignore'],
    // Ctrl-C shouldn't close the browser.
    detached: process.platform === 'linux',
  });
  child.unref();
  child.stdin?.on('error', () => undefined).end(`${input}\n`);
  const [code] = (await once(child, 'exit').catch(() => [])) as [unknown?];
  return code === 0;
}
