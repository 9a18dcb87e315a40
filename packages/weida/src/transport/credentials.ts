import type { Socket } from 'node:net';

import { WeidaError } from '../errors.js';
import { descriptorOf } from './descriptor.js';
import { type PeerIdentity } from './link.js';

/** Returns the process at the other end of a socket, or `undefined` if the kernel does not report it. */
export type Identify = (socket: Socket) => PeerIdentity | undefined;

/** Level and name of the socket option: `SO_PEERCRED` on Linux, `LOCAL_PEERCRED` on macOS. */
function socketOption(): readonly [number, number] {
  if (process.platform === 'darwin') return [0, 1];
  if (process.platform === 'linux') return [1, process.arch === 'ppc64' ? 21 : 17];
  throw new WeidaError('unavailable', 'weida+unix:// works on Linux and macOS only. Use weida+inproc://');
}

/** Linux reports this uid for a socket that is not connected. */
const NO_USER = 0xffff_ffff;

let loading: Promise<Identify> | undefined;

/** Loads the system call that Node.js lacks. Throws `unavailable` without it: the transport never guesses who a peer is. */
export function loadIdentify(): Promise<Identify> {
  return (loading ??= load());
}

async function load(): Promise<Identify> {
  const [level, name] = socketOption();
  const { default: koffi } = await import('koffi').catch((cause: unknown) => {
    throw new WeidaError('unavailable', 'Unix sockets need the package koffi to identify peers, and it did not load. Install it: npm install koffi', { cause });
  });
  const getsockopt = koffi.load(null).func('int getsockopt(int, int, int, void *, void *)');
  // Large enough for `struct xucred` of macOS.
  const value = new Uint32Array(19);
  const length = new Uint32Array(1);
  return (socket) => {
    const fd = descriptorOf(socket);
    length[0] = value.byteLength;
    if (fd === undefined || getsockopt(fd, level, name, value, length) !== 0) return undefined;
    const uid = value[1] ?? NO_USER;
    if (uid === NO_USER) return undefined;
    return process.platform === 'linux' ? { uid, gid: value[2] ?? -1, pid: value[0] } : { uid, gid: value[3] ?? -1 };
  };
}
