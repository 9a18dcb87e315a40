// Marks such as §3, C2 and S-O15 refer to spec/subscription-model.md.
import type { SubscriptionConsumer } from './consumer.js';
import type { Incoming } from './peer.js';
import type { SubscriptionProducer } from './producer.js';
import type { ConnectOptions } from './producer-connection.js';

/**
 * A transport that carries each message as one string (C6), for example a socket, a pipe or a
 * worker port.
 */
export interface TextDuplex {
  /**
   * Sends a string. Returns `false` if the transport is full now. The string was still accepted.
   */
  send(text: string): boolean;
  /** Resolves when a full transport accepts more data, or has closed. */
  drained(): Promise<void>;
  /** Yields received data until the transport closes. Nothing is read until you ask for it. */
  readonly incoming: AsyncIterable<Incoming>;
  /** Closes both directions. */
  close(): void;
}

/**
 * Serves a consumer over a transport until it closes. Does not read while the transport is full, so
 * responses cannot pile up for a peer that only sends. Transport errors are passed on after its
 * sessions have ended.
 * @example
 * await runProducer(producer, pipeDuplex(process.stdin, process.stdout), { transport: 'stdio' });
 */
export async function runProducer<I>(
  producer: SubscriptionProducer<I>,
  duplex: TextDuplex,
  options: Omit<ConnectOptions<I>, 'send' | 'close'>,
): Promise<void> {
  let draining: Promise<void> | undefined;
  const connection = producer.connect({
    ...options,
    send: (text) => {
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
    connection.drained();
  }
  try {
    for await (const input of duplex.incoming) {
      connection.receive(input);
      while (draining !== undefined) await draining;
      if (connection.closed) return;
    }
  } finally {
    connection.close();
    duplex.close();
  }
}

/**
 * Opens a session over a transport, and runs until the transport closes or the session ends. You
 * can then run the consumer again over another transport. The consumer's `send` must use the same
 * transport. Transport errors are passed on after the session has ended.
 * @example
 * for (;;) {
 *   duplex = await connect();
 *   await runConsumer(consumer, duplex);
 * }
 */
export async function runConsumer(
  consumer: SubscriptionConsumer,
  duplex: TextDuplex,
): Promise<void> {
  consumer.open();
  let hasEnded = false;
  const read = async (): Promise<void> => {
    for await (const input of duplex.incoming) {
      // This loop can outlive the function. It must not pass old messages to the next session.
      if (hasEnded) return;
      consumer.receive(input);
    }
  };
  try {
    // The session can also end by a call or a timeout, while the transport is silent.
    const ended = consumer.whenEnded().then(() => {
      hasEnded = true;
    });
    await Promise.race([ended, read()]);
  } finally {
    consumer.disconnected();
    duplex.close();
  }
}
