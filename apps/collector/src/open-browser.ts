// Opens the page in the browser of the user. Its address has a code that lets one browser answer
// agents. Libraries for this pass the address as an argument, which other users of the machine can
// see. A file would not do either, because agents can read files.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';

import { findProgram, startProgram } from '@aepkit/installation/programs';
import { ignoreErrors, systemTimers, within } from '@aepkit/utils';

/** Longest wait for the browser, in milliseconds. */
const MAX_WAIT_MS = 60_000;

/**
 * Opens an address, if this machine has a browser. On Linux, `BROWSER` can name the program.
 * `BROWSER=none` opens nothing. Resolves when the browser has the address, or has failed. Never
 * rejects.
 */
export async function openBrowser(address: string): Promise<void> {
  const { BROWSER = '', DISPLAY = '', WAYLAND_DISPLAY = '', SSH_CONNECTION } = process.env;
  if (BROWSER === 'none') return;
  if (process.platform === 'linux') {
    if (BROWSER !== '') await openByRedirect(BROWSER, address);
    else if (DISPLAY + WAYLAND_DISPLAY !== '') await openByRedirect('xdg-open', address);
    return;
  }
  // The browser would open on the screen of the other machine.
  if (SSH_CONNECTION !== undefined) return;
  // The address has no quotes: they are percent-encoded.
  const text = `"${address}"`;
  if (process.platform === 'darwin') await run('osascript', ['-'], `open location ${text}`);
  if (process.platform === 'win32') {
    await run('powershell', ['-NoProfile', '-Command', '-'], `Start-Process ${text}`);
  }
}

/**
 * On Linux, a browser only takes an address as an argument. So it gets a secret one that leads to
 * `address` once, and only for a process of this user. Other users can see that argument, but fail
 * this check. Agents in a sandbox would pass it, but see no processes outside.
 */
async function openByRedirect(program: string, address: string): Promise<void> {
  const path = `/${randomUUID()}`;
  const done = Promise.withResolvers<undefined>();
  let isUsed = false;
  const server = createServer(({ url, socket }, response) => {
    const getsCode = url === path && !isUsed && findUser(socket) === process.getuid?.();
    const location = getsCode ? address : new URL('.', address).href;
    response.writeHead(302, { location, 'cache-control': 'no-store', connection: 'close' }).end();
    if (!getsCode) return;
    isUsed = true;
    response.on('close', () => done.resolve(undefined));
  });
  try {
    await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  } catch {
    // The terminal has the address, too.
    return;
  }

  const { port } = server.address() as AddressInfo;
  // The program may end before the browser asks, or run as long as the browser does.
  void run(program, [`http://127.0.0.1:${port}${path}`]).then((hasWorked) => {
    if (!hasWorked) done.resolve(undefined);
  });
  await within(systemTimers, MAX_WAIT_MS, done.promise);
  server.close().closeAllConnections();
}

/** Returns the user id at the other end of a connection on 127.0.0.1. */
function findUser({ remoteAddress, remotePort = 0, localPort = 0 }: Socket): number | undefined {
  if (remoteAddress !== '127.0.0.1') return undefined;
  const toHex = (port: number): string => port.toString(16).toUpperCase().padStart(4, '0');
  const ends = `0100007F:${toHex(remotePort)} 0100007F:${toHex(localPort)}`;
  const table = ignoreErrors(() => readFileSync('/proc/net/tcp', 'utf8')) ?? '';
  // 01 is an open connection. Linux lists root as the user of every connection that closes.
  const row = table.split('\n').find((line) => line.includes(`: ${ends} 01 `));
  return row === undefined ? undefined : Number(row.trim().split(/ +/)[7]);
}

/** Returns whether a program has ended without an error. It can outlive the collector. */
async function run(program: string, args: readonly string[], input = ''): Promise<boolean> {
  // A project can set `BROWSER`, so even an absolute path is checked.
  const file = findProgram(program);
  if (file === undefined) return false;
  const child = startProgram(file, args, {
    stdio: ['pipe', 'ignore', 'ignore'],
    // Ctrl-C must not close a browser that this has started.
    detached: process.platform === 'linux',
  });
  child.unref();
  child.stdin?.on('error', () => undefined).end(`${input}\n`);
  const [code] = (await once(child, 'exit').catch(() => [])) as [unknown?];
  return code === 0;
}
