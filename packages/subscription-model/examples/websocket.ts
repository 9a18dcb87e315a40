import type { Incoming, TextDuplex } from '@aepkit/subscription-model';
import { WebSocket, WebSocketServer } from 'ws';

/** Subprotocol of the draft (C6). */
export const SUBPROTOCOL = 'aep-0.1';

const MAX_MESSAGE_BYTES = 1_048_576;
/** Consumers accept larger messages, because a delivered event also contains `delivery`. */
const MAX_DELIVERY_BYTES = MAX_MESSAGE_BYTES + 65_536;
/** Number of buffered bytes at which a socket counts as full. */
const FULL_BYTES = 1_048_576;

/** Starts a server that only accepts this subprotocol. */
export function serveWebSocket(
  port: number,
  accept: (duplex: TextDuplex) => void,
): Promise<WebSocketServer> {
  const server = new WebSocketServer({
    port,
    host: '127.0.0.1',
    maxPayload: MAX_MESSAGE_BYTES,
    perMessageDeflate: false,
    handleProtocols: (offered) => (offered.has(SUBPROTOCOL) ? SUBPROTOCOL : false),
  });
  server.on('connection', (socket) => {
    if (socket.protocol === SUBPROTOCOL) accept(webSocketDuplex(socket));
    else socket.close(1002, `the subprotocol must be ${SUBPROTOCOL}`);
  });
  return new Promise((resolve, reject) => {
    server.once('listening', () => resolve(server)).once('error', reject);
  });
}

/** Connects with this subprotocol. */
export function openWebSocket(url: string): Promise<TextDuplex> {
  const socket = new WebSocket(url, SUBPROTOCOL, {
    maxPayload: MAX_DELIVERY_BYTES,
    perMessageDeflate: false,
  });
  const duplex = webSocketDuplex(socket);
  return new Promise((resolve, reject) => {
    socket.once('open', () => resolve(duplex)).once('error', reject);
  });
}

/** A WebSocket as a transport, with one message per text frame. */
export function webSocketDuplex(socket: WebSocket): TextDuplex {
  const waiting: string[] = [];
  let wake: (() => void) | undefined;
  let closed = false;
  const awake = (): void => {
    wake?.();
    wake = undefined;
  };
  const writable: (() => void)[] = [];
  const drained = (): void => {
    if (socket.bufferedAmount > FULL_BYTES / 2 && socket.readyState === WebSocket.OPEN) return;
    for (const settle of writable.splice(0)) settle();
  };
  socket.on('message', (data, isBinary) => {
    if (closed) return;
    if (isBinary) {
      socket.close(1003, 'messages must be text');
      return;
    }
    waiting.push((data as Buffer).toString());
    // Read the next message only after this one was handled.
    socket.pause();
    awake();
  });
  socket.on('error', () => socket.terminate());
  socket.on('close', () => {
    drained();
    awake();
  });

  async function* incoming(): AsyncGenerator<Incoming, void, void> {
    while (waiting.length > 0 || socket.readyState <= WebSocket.OPEN) {
      const text = waiting.shift();
      if (text !== undefined) {
        yield text;
        continue;
      }
      await new Promise<void>((resolve) => {
        wake = resolve;
        socket.resume();
      });
    }
  }
  return {
    send(text) {
      if (socket.readyState !== WebSocket.OPEN) return true;
      socket.send(text, drained);
      return socket.bufferedAmount < FULL_BYTES;
    },
    drained: () =>
      new Promise((resolve) => {
        writable.push(resolve);
        drained();
      }),
    incoming: incoming(),
    close() {
      closed = true;
      // A paused socket would not receive the answer to its close frame.
      socket.resume();
      socket.close();
    },
  };
}
