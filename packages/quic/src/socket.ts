import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv6 } from 'node:net';

/** With the usual 200 KB, a busy process drops datagrams. The OS may grant less. */
const RECEIVE_BUFFER_BYTES = 4_194_304;

/** Opens a UDP socket at an IP address. Port 0 is any free port. */
export async function bindSocket(address: string, port: number): Promise<Socket> {
  const family = isIPv6(address) ? 6 : 4;
  const socket = createSocket({
    type: `udp${family}`,
    // The default lookup delays every datagram by a tick, even for an IP address.
    lookup: (ip, _options, done) => done(null, ip, family),
  });
  try {
    const listening = once(socket, 'listening');
    socket.bind({ address, port, exclusive: true });
    await listening;
  } catch (error) {
    socket.close();
    throw error;
  }
  try {
    socket.setRecvBufferSize(RECEIVE_BUFFER_BYTES);
  } catch {
    // Linux clamps an oversized value, but macOS rejects it.
  }
  return socket;
}

/**
 * Opens a connected UDP socket, which unlike an unconnected one receives "port unreachable" errors.
 */
export async function connectSocket(address: string, port: number): Promise<Socket> {
  const socket = await bindSocket(isIPv6(address) ? '::' : '0.0.0.0', 0);
  try {
    const connected = once(socket, 'connect');
    socket.connect(port, address);
    await connected;
  } catch (error) {
    socket.close();
    throw error;
  }
  return socket;
}
