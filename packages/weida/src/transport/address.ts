import { resolve } from 'node:path';
import { unescape } from 'node:querystring';

import { WeidaError } from '../errors.js';
import { inProcessTransport } from './in-process.js';
import { type Transport } from './link.js';
import { checkSocketPath } from './socket-file.js';
import { connectUnix } from './unix-dialer.js';
import { listenUnix } from './unix-listener.js';

const EXAMPLES = 'Use weida+unix://%2Frun%2Fapp.sock for the socket /run/app.sock, or weida+inproc://name inside one process';

/** Returns the address of a Unix socket. A relative path starts in the current folder. */
export function unixAddress(path: string): string {
  return `weida+unix://${encodeURIComponent(resolve(path))}`;
}

/** Returns the transport that an address names. No transport ever replaces another (weida §2.1). */
export function transportOf(address: string): Transport {
  if (address.startsWith('weida://')) {
    throw new WeidaError('unavailable', `weida:// needs QUIC, and official builds of Node.js do not have node:quic yet. ${EXAMPLES}`);
  }
  if (address.startsWith('weida+pipe://')) {
    throw new WeidaError('unavailable', `weida+pipe:// is not supported, because Node.js cannot identify the user of a Windows pipe. ${EXAMPLES}`);
  }
  const [, scheme, encoded = ''] = /^weida\+(unix|inproc):\/\/([^/]+)$/.exec(address) ?? [];
  const name = unescape(encoded);
  if (scheme === undefined || name.includes('\0')) throw new WeidaError('invalid-argument', `${JSON.stringify(address)} is not a weida address. ${EXAMPLES}`);
  if (scheme === 'inproc') return inProcessTransport(name);
  const path = resolve(name);
  checkSocketPath(path);
  return {
    listen: (limits, options, onLink) => listenUnix(path, limits, options, onLink),
    connect: (limits, options) => connectUnix(path, limits, options),
  };
}
