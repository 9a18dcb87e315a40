import { once } from 'node:events';
import { chmod, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';

import { createApp } from '@aepkit/endpoint';
import type { Log, RouteHandler } from '@aepkit/plugin';
import { mapHistoryError } from '@aepkit/storage';
import { systemTimers, within } from '@aepkit/utils';
import { makeFolder } from '@aepkit/utils/files';
import { getRequestListener } from '@hono/node-server';

import { HOOKS } from '../ingest/hook-principal.js';
import { mapHookError } from '../shared/errors.js';

/**
 * Longest wait for requests that have begun when the socket closes, in milliseconds. The launcher,
 * too, waits about a second for its response.
 */
const MAX_CLOSE_MS = 1000;

/**
 * Listens on the socket of a hook folder for POST at the paths of `routes`, and for nothing else.
 * An existing socket is replaced: this collector has the lock of the data folder, or the default
 * port for the default folder. So the collector that created that socket is gone.
 *
 * Returns a function that stops taking new calls, and settles when those that have begun have
 * a response. Returns undefined on Windows, and if the socket cannot be opened. Then hook commands
 * use the port, or put their calls into the spool.
 */
export async function openHookSocket(
  folder: string,
  routes: ReadonlyMap<string, RouteHandler>,
  log: Log,
): Promise<(() => Promise<void>) | undefined> {
  if (process.platform === 'win32') return undefined;
  const app = createApp(
    (error) => mapHookError(error) ?? mapHistoryError(error),
    (error) => log.error({ err: error }, 'a hook call failed'),
  );
  // Only the owner can enter the folder of the socket, so there is no token or Origin to check.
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
    log.warn(
      { err: error, path },
      'cannot open the socket for hooks: they use the port, which takes longer',
    );
    return undefined;
  }

  // A connection that cannot be accepted, for lack of a descriptor for example, must not end the
  // process.
  server.on('error', (error) => {
    log.error({ err: error }, 'the socket for hooks failed');
  });
  return async () => {
    await within(systemTimers, MAX_CLOSE_MS, once(server.close(), 'close'));
    server.closeAllConnections();
  };
}
