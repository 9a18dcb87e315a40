// Runs one of the Node servers that the relay is compared with, and sends its port to the parent.
//
//   node peer-server.mjs NAME
import { findPeer } from '@aepkit/bench-kit';

import { serveLines } from './line-server.mjs';

const HOST = '127.0.0.1';

const SERVERS = {
  /** A batch is one broadcast. Connection state recovery keeps it for a replay. */
  async 'socket.io'() {
    const parse = (line) => JSON.parse(line);
    const server = await serveLines((room, lines) => io.to(room).emit('events', lines.map(parse)));
    const io = new (findPeer('socket.io').Server)(server, {
      transports: ['websocket'],
      pingInterval: 3_600_000,
      connectionStateRecovery: { maxDisconnectionDuration: 600_000 },
    });
    io.on('connection', (socket) => socket.join(socket.handshake.query.room));
    return server.address().port;
  },

  /** Passes the text on as it is. */
  async 'better-sse'() {
    const { createChannel, createSession } = findPeer('better-sse');
    const channels = {};
    const options = { serializer: (text) => text, sanitizer: (text) => text };
    const server = await serveLines(
      (name, lines) => {
        for (const line of lines) channels[name]?.broadcast(line, 'event', { eventId: '1' });
      },
      async (request, response) => {
        const channel = (channels[request.url.slice(1)] ??= createChannel());
        channel.register(await createSession(request, response, options));
      },
    );
    return server.address().port;
  },

  async 'Durable Streams'() {
    const { DurableStreamTestServer } = findPeer('@durable-streams/server');
    const server = new DurableStreamTestServer({ host: HOST, port: 0, compression: false });
    return Number(new URL(await server.start()).port);
  },
};

process.on('disconnect', () => process.exit());
process.send(await SERVERS[process.argv[2]]());
