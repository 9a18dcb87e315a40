// The libraries that talk over the network. See ../compare.mjs for what each one provides.
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, createSecureServer } from 'node:http2';

import { SMALL } from '../compare.mjs';
import { each, withNats, withWeida } from './shared.mjs';

const HOST = '127.0.0.1';
const MIB = 1_048_576;
const DATAGRAM = Buffer.alloc(1200);
const DATAGRAMS_PER_REPLY = 32;
/** The same windows as ours. */
const HTTP2 = { maxSessionMemory: 100, settings: { initialWindowSize: MIB } };

/** A request or push has its own stream, as in weida. A subscriber keeps one stream open. */
const http2 = {
  async serve({ key, cert }, onBytes) {
    const subscribers = [];
    const routes = {
      '/p'(stream) {
        subscribers.push(stream);
        stream.respond();
      },
      '/echo'(stream) {
        const chunks = [];
        stream.on('data', (chunk) => chunks.push(chunk));
        stream.on('end', () => {
          stream.respond({}, { sendDate: false });
          stream.end(Buffer.concat(chunks));
        });
      },
      '/jobs'(stream) {
        stream.on('data', ({ length }) => onBytes(length));
        stream.on('end', () => stream.respond({ ':status': 204 }, { sendDate: false }));
      },
    };
    const server = createSecureServer({ key, cert, noDelay: true, ...HTTP2 });
    server.on('session', (session) => session.setLocalWindowSize(16 * MIB));
    server.on('stream', (stream, headers) => routes[headers[':path']](stream));
    await once(server.listen(0, HOST), 'listening');
    const publish = (bytes) => {
      for (const subscriber of subscribers) subscriber.write(bytes);
    };
    return { address: `https://${HOST}:${server.address().port}`, publish };
  },
  connect({ cert }, address) {
    const open = () => connect(address, { ca: cert, servername: 'localhost', ...HTTP2 });
    const session = open();
    const start = (path) => session.request({ ':method': 'POST', ':path': path }).resume();
    const post = (path, bytes) => new Promise((done) => start(path).on('end', done).end(bytes));
    return {
      request: (bytes) => post('/echo', bytes),
      push: (bytes) => post('/jobs', bytes),
      async upload(pieces) {
        const stream = start('/jobs');
        await each(pieces, (piece) => stream.write(piece) || once(stream, 'drain'));
        stream.end();
      },
      subscribe(onCopy) {
        const stream = open().request({ ':path': '/p' });
        let unread = 0;
        stream.on('data', ({ length }) => {
          for (unread += length; unread >= SMALL.length; unread -= SMALL.length) onCopy();
        });
        return once(stream, 'response');
      },
    };
  },
};

const openUdp = () => createSocket({ type: 'udp4', lookup: (ip, _, done) => done(null, ip, 4) });

/** The limit of node:dgram: unencrypted datagrams of QUIC's size, and a reply now and then. */
const udp = {
  async serve(_place, onBytes) {
    const socket = openUdp();
    await new Promise((resolve) => socket.bind(0, HOST, resolve));
    let count = 0;
    socket.on('message', ({ length }, { port }) => {
      onBytes(length);
      count += 1;
      if (count % DATAGRAMS_PER_REPLY === 0) socket.send('k', port, HOST);
    });
    return { address: socket.address().port };
  },
  async connect(_place, port) {
    const socket = openUdp();
    await new Promise((resolve) => socket.connect(port, HOST, resolve));
    let unsent = 0;
    const send = async ({ length }) => {
      for (unsent += length; unsent > 0; unsent -= DATAGRAMS_PER_REPLY * DATAGRAM.length) {
        for (let i = 0; i < DATAGRAMS_PER_REPLY; i++) socket.send(DATAGRAM);
        await once(socket, 'message');
      }
    };
    return {
      upload(pieces) {
        unsent = 0;
        return each(pieces, send);
      },
    };
  },
};

/** A library is `undefined` if it isn't installed. */
export const LIBRARIES = {
  weida: withWeida(() => `weida://${HOST}:0`),
  'HTTP/2': http2,
  'nats.js with TLS': withNats('tls'),
  'bare UDP': udp,
};
