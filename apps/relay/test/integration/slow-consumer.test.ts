import { buildSession } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';

import { startRelay } from '../../src/index.js';
import { post } from '../support.js';

const EVENTS = 6_000;

interface Message {
  readonly type: string;
  readonly seq?: number;
}

/** A client of `/socket` that returns its messages when they are read. */
async function peer(
  url: string,
  from: unknown,
): Promise<{
  socket: WebSocket;
  messages: Message[];
  until(found: (message: Message) => boolean): Promise<void>;
}> {
  const socket = new WebSocket(`${url.replace('http', 'ws')}/socket`);
  const messages: Message[] = [];
  let wake = (): void => undefined;
  socket.on('message', (data: Buffer) => {
    messages.push(JSON.parse(data.toString()) as Message);
    wake();
  });
  await new Promise((resolve) => socket.once('open', resolve));
  socket.send(JSON.stringify({ type: 'hello', versions: ['0.1'], role: 'consumer' }));
  socket.send(JSON.stringify({ type: 'subscribe', id: 'all', from }));
  const until = async (found: (message: Message) => boolean): Promise<void> => {
    while (!messages.some(found)) await new Promise<void>((resolve) => (wake = resolve));
  };
  await until(({ type }) => type === 'subscribed' || type === 'error');
  return { socket, messages, until };
}

describe('relay with a consumer that does not read', () => {
  it('relay keeps a slow consumer in limited memory, and later sends it every Event [B-179, B-180]', async () => {
    const relay = await startRelay({ port: 0, 'local-read': 'metadata', 'queue-bytes': 65_536 });
    const slow = await peer(relay.url, []);
    slow.socket.pause();
    // More than the socket buffers of the system.
    const events = buildSession(EVENTS, { subject: 'x'.repeat(4_000) });
    let waiting = 0;
    for (let at = 0; at < EVENTS; at += 100) {
      expect(await post(relay.url, events.slice(at, at + 100))).toBe(202);
      waiting = Math.max(waiting, relay.stats().queuedBytes);
    }
    expect(relay.stats().behind).toBe(1);
    slow.socket.resume();
    await slow.until(({ seq }) => seq === EVENTS - 1);
    // The limit, and one commit that may exceed it.
    expect(waiting).toBeLessThan(65_536 + 101 * 4_600);
    const seen = slow.messages
      .filter(({ type }) => type === 'tool.requested')
      .map(({ seq }) => seq);
    expect(seen).toEqual(events.map(({ event }) => event.seq));
    slow.socket.close();
    await relay.close();
  });
});
