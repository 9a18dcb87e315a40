// The libraries that talk on one machine. See ../compare.mjs for what each one provides.
import { once } from 'node:events';
import { createConnection, createServer } from 'node:net';

import { unixAddress } from '../../dist/index.js';
import { each, withNats, withWeida } from './shared.mjs';

const zeromq = await import('zeromq').catch(() => undefined);

const withZeromq = {
  async serve({ folder }, onBytes) {
    const sockets = {
      router: new zeromq.Router(),
      pull: new zeromq.Pull(),
      publisher: new zeromq.Publisher(),
    };
    for (const [name, socket] of Object.entries(sockets)) {
      await socket.bind(`ipc://${folder}/${name}`);
    }
    void each(sockets.router, (message) => sockets.router.send(message));
    void each(sockets.pull, ([{ length }]) => onBytes(length));
    return { publish: (bytes) => sockets.publisher.send(bytes) };
  },
  connect({ folder }) {
    // With these, `send` never waits, so calls may overlap.
    const options = { sendTimeout: 0, sendHighWaterMark: 0 };
    const [requester, pusher] = [new zeromq.Dealer(options), new zeromq.Push(options)];
    requester.connect(`ipc://${folder}/router`);
    pusher.connect(`ipc://${folder}/pull`);
    const waiting = [];
    void each(requester, (reply) => waiting.shift()(reply));
    return {
      request(bytes) {
        void requester.send(bytes);
        return new Promise((resolve) => waiting.push(resolve));
      },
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

/**
 * Only the work that weida prescribes for Unix sockets: one connection for each message. Unlike
 * ours, it closes each one immediately.
 */
const bare = {
  async serve({ folder }, onBytes) {
    const parked = [];
    let onParked;
    const listen = (name, onData) => {
      const server = createServer((socket) => socket.on('data', (bytes) => onData(socket, bytes)));
      return once(server.listen({ path: `${folder}/${name}`, backlog: 4096 }), 'listening');
    };
    const send = (socket, bytes) => socket.write(bytes, () => socket.destroy());
    await listen('echo', send);
    await listen('jobs', (socket, { length }) => {
      socket.destroy();
      onBytes(length);
    });
    await listen('park', (socket) => {
      parked.push(socket);
      onParked?.();
    });
    const publish = async (bytes, subscribers) => {
      while (parked.length < subscribers) await new Promise((resolve) => (onParked = resolve));
      for (const socket of parked.splice(0, subscribers)) send(socket, bytes);
    };
    return { publish };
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

/** A library is `undefined` if it isn't installed. */
export const LIBRARIES = {
  weida: withWeida(({ folder }) => unixAddress(`${folder}/weida`)),
  'zeromq.js': zeromq && withZeromq,
  'nats.js over TCP': withNats('plain'),
  'bare sockets': bare,
};
