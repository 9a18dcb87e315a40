// The HTTP side of the peers that have none.
import { once } from 'node:events';
import { createServer } from 'node:http';

const NEWLINE = 0x0a;

/** Decodes each line by itself, so that one wide character doesn't slow down the others. */
function splitLines(body) {
  const lines = [];
  for (let start = 0; start < body.length;) {
    const newline = body.indexOf(NEWLINE, start);
    const end = newline === -1 ? body.length : newline;
    lines.push(body.toString('utf8', start, end));
    start = end + 1;
  }
  return lines;
}

/** Passes the lines of each POST to `publish`, with its path as the channel, and no framework. */
export async function serveLines(publish, subscribe) {
  const server = createServer((request, response) => {
    if (request.method === 'GET') return subscribe(request, response);
    const chunks = [];
    request.on('data', (chunk) => chunks.push(chunk));
    request.on('end', () => {
      const body = chunks.length === 1 ? chunks[0] : Buffer.concat(chunks);
      const accept = () => response.writeHead(202, { 'content-length': 0 }).end();
      const stored = publish(request.url.slice(1), splitLines(body));
      if (stored instanceof Promise) void stored.then(accept);
      else accept();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}
