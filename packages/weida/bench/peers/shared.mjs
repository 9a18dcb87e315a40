// weida and NATS, which are measured both on one machine and over an encrypted network.
import { hasNats } from '@aepkit/testkit/nats';

import { connect, createIdentity, serve } from '../../dist/index.js';

const nats = await import('@nats-io/transport-node').catch(() => undefined);

/** No connection may time out while the other libraries take their turns. */
const IDLE = { idleTimeoutMs: 600_000 };
/** NATS has no flow control, so an upload waits for the broker now and then. */
const PIECES_PER_FLUSH = 16;

export async function each(messages, handle) {
  for await (const message of messages) await handle(message);
}

/** `toAddress` gets the place, and returns where to listen. */
export const withWeida = (toAddress) => ({
  async serve(place, onBytes) {
    const server = await serve(toAddress(place), { identity: createIdentity(), ...IDLE });
    const publisher = server.publisher('/p');
    server.reply('/echo', (request) => request.bytes());
    void each(server.pull('/jobs'), async (job) => onBytes((await job.bytes()).length));
    void each(server.pull('/bulk'), (job) => each(job, ({ length }) => onBytes(length)));
    const publish = async (bytes) => {
      await publisher.ready(Infinity);
      publisher.publish('t', bytes);
    };
    const files = server.publisher('/files');
    const stream = (pieces) => files.stream('t', pieces);
    return { address: server.addresses[0], publish, stream };
  },
  connect(_place, address) {
    const peer = connect(address, { ...IDLE, keepAliveMs: 200_000 });
    return {
      request: async (bytes) => (await peer.request('/echo', bytes)).bytes(),
      push: (bytes) => peer.push('/jobs', bytes),
      upload: (pieces) => peer.push('/bulk', pieces),
      download(onBytes) {
        const subscription = peer.subscribe('/files');
        void each(subscription, (file) => each(file, ({ length }) => onBytes(length)));
        return subscription.ready;
      },
      subscribe(onCopy) {
        const subscription = peer.subscribe('/p');
        void each(subscription, (copy) => copy.bytes().then(onCopy));
        return subscription.ready;
      },
    };
  },
});

/**
 * `broker` is `plain` or `tls`. Returns `undefined` without the client or the server, and outside
 * Linux, where we can't read the server's processor time.
 */
export function withNats(broker) {
  if (nats === undefined || !hasNats || process.platform !== 'linux') return undefined;
  const open = ({ port, cert }) =>
    nats.connect({
      servers: `localhost:${port}`,
      tls: broker === 'tls' ? { ca: cert } : undefined,
      noAsyncTraces: true,
    });
  const listen = (connection, subject, handle) => {
    connection.subscribe(subject, { callback: (_error, message) => void handle(message) });
    return connection.flush();
  };
  return {
    broker,
    async serve(place, onBytes) {
      const connection = await open(place);
      await listen(connection, 'echo', (message) => message.respond(message.data));
      await listen(connection, 'jobs', ({ data }) => onBytes(data.length));
      return { publish: (bytes) => connection.publish('t', bytes) };
    },
    async connect(place) {
      const connection = await open(place);
      return {
        request: (bytes) => connection.request('echo', bytes, { timeout: 60_000 }),
        push: (bytes) => connection.publish('jobs', bytes),
        async upload(pieces) {
          let count = 0;
          for await (const piece of pieces) {
            connection.publish('jobs', piece);
            count += 1;
            if (count % PIECES_PER_FLUSH === 0) await connection.flush();
          }
        },
        subscribe: async (onCopy) => listen(await open(place), 't', onCopy),
      };
    },
  };
}
