// Serves a built site the way GitHub Pages does: plain files below a base path, with no rewrites.
import { once } from 'node:events';
import { createServer } from 'node:http';

import sirv from 'sirv';

/** Listens on loopback, at the port and path of `url`. `await using` stops the server. */
export async function serveSite(folder, { port, pathname: base }) {
  const sendFile = sirv(folder, { dev: true });
  const server = createServer((request, response) => {
    if (request.url.startsWith(base)) {
      request.url = request.url.slice(base.length - 1);
      sendFile(request, response);
    } else {
      response.writeHead(404).end();
    }
  });
  await once(server.listen(Number(port), '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${server.address().port}${base}`,
    [Symbol.asyncDispose]() {
      server.closeAllConnections();
      return server[Symbol.asyncDispose]();
    },
  };
}
