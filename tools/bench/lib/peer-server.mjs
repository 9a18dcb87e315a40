// Runs one of the Node servers that the relay is compared with, and sends its port to the parent.
//
//   node peer-server.mjs NAME
import { once } from 'node:events';
import { createServer } from 'node:http';

import { findPeer } from '@aepkit/bench-kit';

const HOST = '127.0.0.1';
const NEWLINE = 0x0a;

/** Decodes each line by itself, so that one wide character doesn't slow down the others. */
function splitLines(body) {
  const lines = [];
  for (let start = 0; start < body.length;) {
    const newline = body.indexOf(NEWLINE, start);
    const end = newline === -1 ? body.length : newline;
    lines.push(body.toString('utf8', start, end));
    start = end + 1;
  }
  return lines;
}

/** Passes the lines of each POST to `publish`, with its path as the channel, and no framework. */
async function serve(publish, subscribe) {
  const server = createServer((request, response) => {
    if (request.method === 'GET') return subscribe(request, response);
    const chunks = [];
    request.on('data', (chunk) => chunks.push(chunk));
    request.on('end', () => {
      const body = chunks.length === 1 ? chunks[0] : Buffer.concat(chunks);
      publish(request.url.slice(1), splitLines(body));
      response.writeHead(202, { 'content-length': 0 }).end();
    });
  });
  await once(server.listen(0, HOST), 'listening');
  return server;
}

const SERVERS = {
  /** A batch is one broadcast. Connection state recovery keeps it for a replay. */
  async 'socket.io'() {
    const parse = (line) => JSON.parse(line);
    const server = await serve((room, lines) => io.to(room).emit('events', lines.map(parse)));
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
    const server = await serve(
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
