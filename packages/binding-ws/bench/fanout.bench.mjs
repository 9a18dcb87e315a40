// Compares live delivery by hub and binding with `ws`, and with socket.io if it's installed
// in tools/bench/peers. All of them write once per batch and consumer.
//
//   node bench/fanout.bench.mjs [words of a case, such as "no batches" or tenth]
import { Access } from '@aepkit/access';
import { findPeer } from '@aepkit/bench-kit';
import { compareFanOut, untilText } from '@aepkit/bench-kit/fanout';
import { parseEvent } from '@aepkit/envelope';
import { createBackend, createHub } from '@aepkit/hub';
import { Sender, WebSocketServer } from 'ws';

import { attachWebSocket, webSocketBinding } from '../dist/index.js';

const LOOP = 'a corked ws loop';
const AS_TEXT = { binary: false };
const TEXT_FRAME = { fin: true, opcode: 1, mask: false, readOnly: true, rsv1: false };
/** The subject of every Event when consumers have no filter. */
const ONLY_SUBJECT = 't0';
const FROM = {
  principal: { name: 'bench', scopes: new Set(['emit']), authenticated: true },
  via: 'post',
};

function upgrade(socket, path, reply) {
  socket.write(
    `GET ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n`,
  );
  return untilText(socket, reply);
}

/** Sends a short text message as a client does, with a mask of zeros. */
function send(socket, text) {
  socket.write(Buffer.from([0x81, 0x80 | text.length, 0, 0, 0, 0, ...Buffer.from(text)]));
}

async function subscribe(socket, subject) {
  await upgrade(socket, '/socket', '\r\n\r\n');
  send(socket, JSON.stringify({ type: 'hello', versions: ['0.1'], role: 'consumer' }));
  send(socket, JSON.stringify({ type: 'subscribe', id: 's', filter: subject && { subject } }));
  await untilText(socket, '"subscribed"');
}

const aepkit = {
  subscribe,
  serve(server) {
    const hub = createHub({ id: 'bench', queueBytes: 64 * 1024 * 1024 });
    const access = new Access({ host: '127.0.0.1', anonymousCeiling: 'full' });
    // The consumers don't answer pings.
    const options = { idleTimeoutMs: Infinity };
    attachWebSocket(server, webSocketBinding(createBackend({ hub, access }), options));
    return (texts) =>
      hub.ingest(
        texts.map((text) => parseEvent(text)),
        FROM,
      );
  },
};

/** A `ws` server that looks up who wants each Event, and has `broadcast` send it to them. */
const wsServer = (broadcast) => ({
  subscribe,
  serve(server) {
    const rooms = new Map();
    new WebSocketServer({ server }).on('connection', (client, { socket }) => {
      client.on('message', (text) => {
        const { type, filter: { subject = ONLY_SUBJECT } = {} } = JSON.parse(text);
        if (type !== 'subscribe') return;
        rooms.set(subject, [...(rooms.get(subject) ?? []), { client, socket }]);
        client.send('{"type":"subscribed","id":"s"}');
      });
    });
    return (texts) => {
      for (const [subject, some] of Map.groupBy(texts, (text) => JSON.parse(text).subject)) {
        const messages = some.map((text) => Buffer.from(text));
        broadcast(rooms.get(subject), messages);
      }
    };
  },
});

const loop = wsServer((room, messages) => {
  for (const { client, socket } of room) {
    socket.cork();
    for (const message of messages) client.send(message, AS_TEXT);
    socket.uncork();
  }
});

/** The fastest use of `ws` that we know: all consumers get the same bytes, as ours do. */
const framedOnce = wsServer((room, messages) => {
  const frames = Buffer.concat(messages.flatMap((message) => Sender.frame(message, TEXT_FRAME)));
  for (const { socket } of room) socket.write(frames);
});

/** Broadcasts a batch to a room as one message. Without compression, it's framed only once. */
const socketIo = {
  async subscribe(socket, subject = ONLY_SUBJECT) {
    await upgrade(socket, '/socket.io/?EIO=4&transport=websocket', '"sid"');
    send(socket, `40${JSON.stringify({ subject })}`);
    await untilText(socket, '40{"sid"');
  },
  serve(server) {
    const io = new (findPeer('socket.io').Server)(server, {
      transports: ['websocket'],
      perMessageDeflate: false,
      serveClient: false,
      pingInterval: 3_600_000,
    });
    io.on('connection', (client) => client.join(client.handshake.auth.subject));
    return (texts) => {
      const events = texts.map((text) => JSON.parse(text));
      for (const [room, some] of Map.groupBy(events, ({ subject }) => subject)) {
        io.to(room).emit('events', some);
      }
    };
  },
};

await compareFanOut(
  'WebSocket',
  {
    aepkit,
    [LOOP]: loop,
    'ws, framed once': framedOnce,
    ...(findPeer('socket.io') && { 'socket.io': socketIo }),
  },
  { all: [{ [LOOP]: 0.9 }, { [LOOP]: 1 }], tenth: [{ [LOOP]: 0.9 }, {}] },
);
