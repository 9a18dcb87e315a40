// An endpoint with a log on disk: `socket-server-program.mjs FOLDER PORT`. Prints `listening PORT`
// and runs until a signal.
import { createServer } from 'node:http';
import { join } from 'node:path';

import { Access } from '@aepkit/access';
import { attachWebSocket, webSocketBinding } from '@aepkit/binding-ws';
import { createBackend, createHub } from '@aepkit/hub';
import { openFileLog } from '@aepkit/log-jsonl';

const [folder, port, origins = ''] = process.argv.slice(2);
const log = await openFileLog({ path: join(folder, 'log') });
const hub = createHub({ events: log, id: `endpoint-${process.pid}` });
const tokens = [
  {
    name: 'all',
    token: 'a-token-of-the-test-0123456789abcdef',
    scopes: ['emit', 'observe', 'control'],
  },
];
const access = new Access({
  tokens,
  host: '127.0.0.1',
  allowedOrigins: origins === '' ? [] : origins.split(','),
});
const binding = webSocketBinding(createBackend({ hub, access }));
const server = createServer((_, response) => response.writeHead(426).end());
attachWebSocket(server, binding);
server.listen(Number(port), '127.0.0.1', () =>
  process.stdout.write(`listening ${server.address().port}\n`),
);
process.on('SIGTERM', () => {
  void (async () => {
    server.close();
    await hub.close('shutdown');
    await binding.close();
    await log.close();
    process.exit(0);
  })();
});
