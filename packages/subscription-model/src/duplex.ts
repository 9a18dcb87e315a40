import type { SubscriptionConsumer } from './consumer.js';
import type { Incoming } from './peer.js';
import type { SubscriptionProducer } from './producer.js';
import type { ConnectOptions } from './producer-connection.js';

/** How much text a producer adds to a full transport before it stops reading, in UTF-16 units. */
const MAX_OVERFLOW_LENGTH = 65_536;

/**
 * A transport that carries each message as one string (C6), for example a socket, a pipe or a
 * worker port.
 */
export interface TextDuplex {
  /** Queues a message, and returns `false` to signal backpressure. */
  send(text: string): boolean;
  /** Resolves when a full transport accepts more data, or has closed. */
  drained(): Promise<void>;
  /** Yields received data until the transport closes. Nothing is read until you ask for it. */
  readonly incoming: AsyncIterable<Incoming>;
  /** Closes both directions. */
  close(): void;
}

/**
 * Serves a consumer over a transport until it closes. Reading pauses if responses pile up for a
 * peer that doesn't read them. A transport error ends the sessions and is then rethrown.
 *
 * @example
 * ```ts
 * await runProducer(producer, pipeDuplex(process.stdin, process.stdout), { transport: 'stdio' });
 * ```
 */
export async function runProducer<I>(
  producer: SubscriptionProducer<I>,
  duplex: TextDuplex,
  options: Omit<ConnectOptions<I>, 'send' | 'close'>,
): Promise<void> {
  let draining: Promise<void> | undefined;
  let overflowLength = 0;
  const connection = producer.connect({
    ...options,
    send: (text) => {
      if (draining !== undefined) overflowLength += text.length;
      const hasRoom = duplex.send(text);
      if (!hasRoom) draining ??= waitForDrain();
      return hasRoom;
    },
    close: () => duplex.close(),
  });
  async function waitForDrain(): Promise<void> {
    try {
      await duplex.drained();
    } catch {
      // The transport has failed. Closing it also ends the loop over `incoming` below.
      duplex.close();
      connection.close();
    }
    draining = undefined;
    overflowLength = 0;
    connection.drained();
  }
  try {
    for await (const input of duplex.incoming) {
      connection.receive(input);
      // A backlog keeps the transport full, and its acknowledgements must still be read in time.
      if (overflowLength > MAX_OVERFLOW_LENGTH) await draining;
      if (connection.closed) return;
    }
  } finally {
    connection.close();
    duplex.close();
  }
}

/**
 * Opens a session and runs until it ends or the transport closes, after which the consumer can be
 * reused. Its `send` option must write to the same transport. A transport error ends the session
 * and is then rethrown.
 *
 * @example
 * ```ts
 * for (;;) {
 *   duplex = await connect();
 *   await runConsumer(consumer, duplex);
 * }
 * ```
 */
export async function runConsumer(
  consumer: SubscriptionConsumer,
  duplex: TextDuplex,
): Promise<void> {
  consumer.open();
  let hasEnded = false;
  const read = async (): Promise<void> => {
    for await (const input of duplex.incoming) {
      // This loop can outlive the call, and must not feed stale messages to the next session.
      if (hasEnded) return;
      consumer.receive(input);
    }
  };
  try {
    // `close()` or a timeout can end the session while the transport is idle.
    const ended = consumer.whenEnded().then(() => {
      hasEnded = true;
    });
    await Promise.race([ended, read()]);
  } finally {
    consumer.disconnected();
    duplex.close();
  }
}
