import { once } from 'node:events';
import { type AddressInfo, connect as connectTcp, createServer } from 'node:net';

import { connect as connectClient, type SocketClient } from '@aepkit/client';
import { createInbox } from '@aepkit/client/control';
import type { WireEvent } from '@aepkit/envelope';
import { buildWire } from '@aepkit/testkit';
import { onTestFinished } from 'vitest';

export function cancel(session: string, overrides: object = {}): WireEvent {
  return buildWire({
    type: 'control.cancel',
    source: 'aep://test/sender',
    session,
    seq: undefined,
    data: { scope: 'session' },
    ...overrides,
  });
}

export function connectOperator(url: string, token: string): SocketClient {
  const client = connectClient(url, { token, role: 'consumer' });
  onTestFinished(() => client.close());
  return client;
}

/** An agent with one session. It remembers its commands when it connects to another collector. */
export function testAgent(session: string, token: string) {
  const received: WireEvent[] = [];
  const executed: string[] = [];
  let current: SocketClient | undefined;
  const inbox = createInbox({
    accepts: ['control.cancel'],
    owns: () => true,
    decide: ({ id }) => ({ type: 'accepted', execute: () => void executed.push(id) }),
    createAck: ({ type, cause }) => buildWire({ type, session, cause, data: undefined }),
    emit: (ack) => void current?.send([ack], { resend: false }).catch(() => undefined),
  });

  async function connect(url: string, beforeCommand?: () => void): Promise<SocketClient> {
    const onCommand = (command: WireEvent): void => {
      beforeCommand?.();
      received.push(command);
      inbox.receive(command);
    };
    const client = (current = connectClient(url, {
      token,
      role: 'emitter',
      identity: { agent: 'a1' },
      capabilities: { control: inbox.control },
      onCommand,
    }));
    onTestFinished(() => client.close());
    await client.send([buildWire({ session })]);
    return client;
  }

  /** Claims the session, and leaves without the collector noticing. */
  async function connectHalfOpen(port: number): Promise<void> {
    const collector = connectTcp(port, '127.0.0.1').on('error', () => undefined);
    onTestFinished(() => void collector.destroy());
    await using proxy = createServer((socket) => {
      socket
        .on('error', () => undefined)
        .pipe(collector, { end: false })
        .pipe(socket);
      proxy.once('cut', () => socket.destroy());
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    const client = await connect(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
    proxy.emit('cut');
    await client.close();
  }

  return {
    received,
    executed,
    connect,
    connectHalfOpen,
    end: () => current?.send([buildWire({ type: 'session.ended', session, data: undefined })]),
  };
}
