// Replaces `next dev` and `next start`, since a route handler can't accept a WebSocket.
import http from 'node:http';

import { createEmitter, type Emitter } from '@aepkit/emitter';
import { createServer } from '@aepkit/server';
import next from 'next';

const port = Number(process.env.PORT ?? 3000);
// Next.js closes any WebSocket whose path matches a route, so it mustn't see ours.
const nextUpgrades = http.createServer();
const app = next({ dev: process.argv.includes('--dev'), port, httpServer: nextUpgrades });
await app.prepare();
const { findChat } = await import('./lib/login'); // after Next.js has loaded your .env files

const aep = createServer({
  basePath: '/aep',
  async login(request) {
    const chat = await findChat(request);
    return chat && { name: chat.user, scopes: ['observe', 'control'], sessions: [chat.name] };
  },
});

const emitter = createEmitter({
  agent: 'support',
  transport: aep.transport,
  ceiling: 'full',
  ceilings: { tool: 'redacted' },
});
const shutdown = new AbortController();

// Next.js bundles its own copy of whatever a route imports, so these have to be global.
declare global {
  var live: { emitter: Emitter; shutdown: AbortSignal };
}
globalThis.live = { emitter, shutdown: shutdown.signal };

const { handle, upgrade } = aep;
const server = http.createServer((request, response) => {
  // Another site mustn't frame the page, or it could trick a user into clicking Allow.
  response.setHeader('x-frame-options', 'SAMEORIGIN');
  handle(request, response, () => app.getRequestHandler()(request, response));
});
server.on('upgrade', (request, socket, head) => {
  if (request.url?.startsWith('/aep/')) upgrade(request, socket, head);
  else nextUpgrades.emit('upgrade', request, socket, head);
});
server.listen(port, '127.0.0.1', () => console.log(`Open http://localhost:${port}`));

async function shutDown() {
  if (shutdown.signal.aborted) return; // Ctrl-C can arrive twice: from the terminal and from npm
  server.close();
  shutdown.abort();
  await app.close(); // waits until the stopped answers are saved
  await aep.close();
  process.exit();
}
process.on('SIGTERM', shutDown).on('SIGINT', shutDown);
