import { once } from 'node:events';
import { chmod, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';

import { createApp } from '@aepkit/endpoint/internal';
import { mapHistoryError } from '@aepkit/history/storage';
import type { Logger, RouteHandler } from '@aepkit/plugin';
import { systemTimers, within } from '@aepkit/utils';
import { makeFolder } from '@aepkit/utils/files';
import { getRequestListener } from '@hono/node-server';

import { HOOKS } from '../ingest/hook-principal.js';
import { mapHookError } from '../shared/errors.js';

/** How long closing waits for requests in flight. The launcher gives up after about as long. */
const MAX_CLOSE_MS = 1000;

/**
 * Serves the POST `routes` on a hook folder's socket. Any existing socket is stale and gets
 * replaced, because this monitor holds the data folder's lock, or the default port.
 *
 * Returns a function that closes the socket gracefully. Returns undefined on Windows or if the
 * socket can't be opened, in which case hook commands fall back to the port or the spool.
 */
export async function openHookSocket(
  folder: string,
  routes: ReadonlyMap<string, RouteHandler>,
  logger: Logger,
): Promise<(() => Promise<void>) | undefined> {
  if (process.platform === 'win32') return undefined;
  const app = createApp(
    (error) => mapHookError(error) ?? mapHistoryError(error),
    (error) => logger.error({ err: error }, 'a hook call failed'),
  );
  // Only the owner can enter the socket's folder, so there's no token or Origin to check.
  for (const [path, handle] of routes) app.post(path, (c) => handle(c, HOOKS));
  const listener = getRequestListener(app.fetch, { overrideGlobalObjects: false });
  const server = createServer((request, response) => void listener(request, response));

  const path = join(folder, 'socket');
  try {
    makeFolder(folder);
    await chmod(folder, 0o700);
    await rm(path, { force: true });
    await once(server.listen(path), 'listening');
  } catch (error) {
    logger.warn({ err: error, path }, 'cannot open the hook socket; falling back to the port');
    return undefined;
  }

  // A failed accept, such as when file descriptors run out, must not crash the process.
  server.on('error', (error) => {
    logger.error({ err: error }, 'the hook socket failed');
  });
  return async () => {
    await within(systemTimers, MAX_CLOSE_MS, once(server.close(), 'close'));
    server.closeAllConnections();
  };
}
