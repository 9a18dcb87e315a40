import type { Socket } from 'node:net';
import { Duplex, finished } from 'node:stream';

import { skipOversized } from './oversized.js';

/**
 * Returns the broker's end of a socket. It outlives the socket until the broker has read all that
 * arrived, because a QoS 0 sender leaves without waiting, and its DISCONNECT comes last. Replies
 * are discarded from then on. Destroy it to hang up at once.
 */
export function packetStream(socket: Socket, maxBytes: number): Duplex {
  const incoming = socket.pipe(skipOversized(maxBytes));
  const packets = new Duplex({
    read: () => void incoming.resume(),
    write(chunk: Buffer, _encoding, done) {
      const hasRoom = socket.write(chunk, () => {
        if (!hasRoom) done();
      });
      if (hasRoom) done();
    },
    destroy(error, done) {
      incoming.destroy();
      socket.destroy();
      done(error);
    },
  });
  incoming.on('data', (chunk) => packets.push(chunk) || incoming.pause());
  incoming.on('end', () => packets.push(null));
  // After a reset, `pipe` neither passes on what the socket has buffered nor ends its destination.
  finished(socket, () => {
    socket.unpipe(incoming);
    while (socket.readableLength > 0) incoming.write(socket.read());
    incoming.end();
  });
  return packets;
}
