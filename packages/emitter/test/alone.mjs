// Runs in a project that has only this package installed: see tools/packaging/README.md.
import { once } from 'node:events';
import { createServer } from 'node:http';

// The first program of the README sends its Events here when it is imported.
const server = createServer((request, response) =>
  request.resume().on('end', () => response.writeHead(202).end()),
).listen(0, '127.0.0.1');
await once(server, 'listening');
process.env.AEP_URL = `http://127.0.0.1:${server.address().port}`;

export const expected = [[{ done: true, left: 0, leftBytes: 0, spooled: 0, lost: 0 }]];

export function run({ logged }) {
  server.closeAllConnections();
  server.close();
  return logged;
}
