// Usage: lossy-proxy.mjs HOST PORT LOSS. Forwards the datagrams for that port on loopback to the
// host, and drops a share of them in each direction. At SIGTERM, it prints its counts.
import { createSocket } from 'node:dgram';

const [host, port, loss] = process.argv.slice(2);
const counts = { datagrams: 0, dropped: 0 };
const front = createSocket('udp4');
/** By the port of a client. The server must see each client at an address of its own. */
const backs = new Map();

function forward(socket, datagram, toPort, toHost) {
  counts.datagrams += 1;
  if (Math.random() < Number(loss)) counts.dropped += 1;
  else socket.send(datagram, toPort, toHost);
}

front.on('message', (datagram, client) => {
  if (!backs.has(client.port)) {
    const back = createSocket('udp4');
    back.on('message', (reply) => forward(front, reply, client.port, client.address));
    backs.set(client.port, back);
  }
  forward(backs.get(client.port), datagram, Number(port), host);
});
front.bind(Number(port), '127.0.0.1', () => console.log('ready'));

process.once('SIGTERM', () => {
  console.log(JSON.stringify(counts));
  process.exit(0);
});
