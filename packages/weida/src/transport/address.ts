import { resolve } from 'node:path';
import { unescape } from 'node:querystring';

import { WeidaError } from '../errors.js';
import type { Settings } from '../options.js';
import { inProcessTransport } from './in-process.js';
import type { Transport } from './link.js';
import { checkSocketPath } from './socket-file.js';
import { connectUnix } from './unix-client.js';
import { listenUnix } from './unix-server.js';

const EXAMPLES =
  'Use weida+unix://%2Frun%2Fapp.sock for the socket /run/app.sock, or weida+inproc://name inside one process';

/** Returns the address of a Unix socket. A relative path starts in the current folder. */
export function unixAddress(path: string): string {
  return `weida+unix://${encodeURIComponent(resolve(path))}`;
}

/**
 * Returns the transport that an address names. It never falls back to another transport (weida
 * §2.1).
 */
export function createTransport(address: string, settings: Settings): Transport {
  if (address.startsWith('weida://')) {
    throw new WeidaError(
      'unavailable',
      `weida:// needs QUIC, and official builds of Node.js do not have node:quic yet. ${EXAMPLES}`,
    );
  }
  if (address.startsWith('weida+pipe://')) {
    throw new WeidaError(
      'unavailable',
      `weida+pipe:// is not supported, because Node.js cannot identify the user of a Windows pipe. ${EXAMPLES}`,
    );
  }
  const match = /^weida\+(?<scheme>unix|inproc):\/\/(?<encoded>[^/]+)$/.exec(address);
  const { scheme, encoded = '' } = match?.groups ?? {};
  // Unlike `decodeURIComponent`, this does not throw for a stray `%`.
  const name = unescape(encoded);
  if (scheme === undefined || name.includes('\0')) {
    throw new WeidaError(
      'invalid-argument',
      `${JSON.stringify(address)} is not a weida address. ${EXAMPLES}`,
    );
  }
  if (scheme === 'inproc') return inProcessTransport(name, settings);
  const path = resolve(name);
  checkSocketPath(path);
  return {
    settings,
    listen: (onLink) => listenUnix(path, settings, onLink),
    connect: () => connectUnix(path, settings),
  };
}
