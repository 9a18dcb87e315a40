// Reads replays with a plain socket, in a process of its own. Its parent sends the `port` and the
// `lastId`, and gets a message when that Event has arrived.
import { connect } from 'node:net';

import { untilText } from '@aepkit/bench-kit/fanout';

process.on('message', async ({ port, lastId }) => {
  const socket = connect(port, '127.0.0.1');
  socket.write('GET /stream?from=all HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n');
  await untilText(socket, lastId);
  socket.destroy();
  process.send('done');
});
process.on('disconnect', () => process.exit(0));
