// The same work for each library. `serve` runs in a second process and returns a function that
// publishes. `connect` returns the calls of a client. `onPush` and `onCopy` count the messages
// whose payload has arrived.
import { once } from 'node:events';
import { createConnection, createServer } from 'node:net';

import { connect, serve, unixAddress } from '../../dist/index.js';

const zeromq = await import('zeromq').catch(() => undefined);
const nats = await import('@nats-io/transport-node').catch(() => undefined);

async function each(messages, handle) {
  for await (const message of messages) await handle(message);
}

const ours = {
  async serve({ folder }, onPush) {
    const server = await serve(unixAddress(`${folder}/weida`));
    const publisher = server.publisher('/p');
    server.reply('/echo', (request) => request.bytes());
    void each(server.pull('/jobs'), (job) => job.bytes().then(onPush));
    return async (bytes) => {
      await publisher.ready(Infinity);
      publisher.publish('t', bytes);
    };
  },
  connect({ folder }) {
    const peer = connect(unixAddress(`${folder}/weida`));
    return {
      request: async (bytes) => (await peer.request('/echo', bytes)).bytes(),
      push: (bytes) => peer.push('/jobs', bytes),
      subscribe(onCopy) {
        const subscription = peer.subscribe('/p');
        void each(subscription, (copy) => copy.bytes().then(onCopy));
        return subscription.ready;
      },
    };
  },
};

const withZeromq = {
  async serve({ folder }, onPush) {
    const sockets = {
      router: new zeromq.Router(),
      pull: new zeromq.Pull(),
      publisher: new zeromq.Publisher(),
    };
    for (const [name, socket] of Object.entries(sockets)) {
      await socket.bind(`ipc://${folder}/${name}`);
    }
    void each(sockets.router, (message) => sockets.router.send(message));
    void each(sockets.pull, onPush);
    return (bytes) => sockets.publisher.send(['t', bytes]);
  },
  connect({ folder }) {
    const [requester, pusher] = [new zeromq.Request(), new zeromq.Push()];
    requester.connect(`ipc://${folder}/router`);
    pusher.connect(`ipc://${folder}/pull`);
    return {
      request: (bytes) => requester.send(bytes).then(() => requester.receive()),
      push: (bytes) => pusher.send(bytes),
      subscribe(onCopy) {
        const subscriber = new zeromq.Subscriber();
        subscriber.subscribe();
        subscriber.connect(`ipc://${folder}/publisher`);
        void each(subscriber, onCopy);
      },
    };
  },
};

const withNats = {
  async serve({ port }, onPush) {
    const connection = await nats.connect({ port });
    void each(connection.subscribe('echo'), (message) => message.respond(message.data));
    void each(connection.subscribe('jobs'), onPush);
    await connection.flush();
    return (bytes) => connection.publish('t', bytes);
  },
  async connect({ port }) {
    const connection = await nats.connect({ port });
    return {
      request: (bytes) => connection.request('echo', bytes, { timeout: 30_000 }),
      push: (bytes) => connection.publish('jobs', bytes),
      async subscribe(onCopy) {
        const own = await nats.connect({ port });
        void each(own.subscribe('t'), onCopy);
        await own.flush();
      },
    };
  },
};

/**
 * Only the work that weida prescribes for Unix sockets: one connection for each message. Unlike
 * ours, it closes each one immediately.
 */
const bare = {
  async serve({ folder }, onPush) {
    const parked = [];
    let onParked;
    const listen = (name, onData) => {
      const server = createServer((socket) => socket.on('data', (bytes) => onData(socket, bytes)));
      return once(server.listen({ path: `${folder}/${name}`, backlog: 4096 }), 'listening');
    };
    const send = (socket, bytes) => socket.write(bytes, () => socket.destroy());
    await listen('echo', send);
    await listen('jobs', (socket) => onPush(socket.destroy()));
    await listen('park', (socket) => {
      parked.push(socket);
      onParked?.();
    });
    return async (bytes, subscribers) => {
      while (parked.length < subscribers) await new Promise((resolve) => (onParked = resolve));
      for (const socket of parked.splice(0, subscribers)) send(socket, bytes);
    };
  },
  connect({ folder }) {
    const open = (name, bytes, onWritten, onReply) => {
      const socket = createConnection(`${folder}/${name}`);
      socket.on('data', () => onReply(socket.destroy())).on('end', () => socket.destroy());
      socket.write(bytes, onWritten);
    };
    const park = (onCopy, onParked) =>
      open('park', 'x', onParked, () => {
        onCopy();
        setImmediate(park, onCopy);
      });
    return {
      request: (bytes) => new Promise((resolve) => open('echo', bytes, undefined, resolve)),
      push: (bytes) => new Promise((resolve) => open('jobs', bytes, resolve)),
      subscribe: (onCopy) =>
        Promise.all(
          Array.from({ length: 8 }, () => new Promise((resolve) => park(onCopy, resolve))),
        ),
    };
  },
};

/** A library is `undefined` if it is not installed. */
export const LIBRARIES = {
  ours,
  bare,
  'zeromq.js': zeromq && withZeromq,
  'nats.js': nats && withNats,
};
