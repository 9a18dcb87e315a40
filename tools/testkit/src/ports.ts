import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

/** The sockets that hold the reservations. */
const held: Socket[] = [];

/**
 * Reserves a TCP port on loopback until this process exits. Connections to it are refused, and the
 * system never gives it to anyone who asks for port 0, but a server that names it can listen on it.
 *
 * Use it where nothing may be listening, where a server restarts on the same address, or where the
 * port must be known in advance. Otherwise, listen on port 0.
 */
export async function reservePort(): Promise<number> {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;

  // An open connection keeps the port in use after its listener has closed. Servers can still bind
  // it, because they set SO_REUSEADDR.
  const client = connect(port, '127.0.0.1');
  const [accepted] = (await once(server, 'connection')) as [Socket];
  server.close();
  held.push(client.unref(), accepted.unref());
  return port;
}
