import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { createApp } from '@aepkit/endpoint/internal';
import { describeStop } from '@aepkit/history/storage/running-server';
import { DEMO_PATHS, serveDemo } from '@aepkit/monitor-plugins/core';
import { Command } from '@commander-js/extra-typings';
import { getRequestListener } from '@hono/node-server';

import { type MonitorContext, printAddress } from '../context.js';

export function demoCommand(context: MonitorContext) {
  return new Command('demo')
    .description('Try aepkit in your browser, on sample sessions.')
    .addHelpText('after', "\nIt doesn't start a monitor, connect your agents or save anything.")
    .action(() => runDemo(context));
}

/** Serves the demo's static files until Ctrl-C, or until the visitor exits it. */
async function runDemo(context: MonitorContext): Promise<void> {
  const ended = Promise.withResolvers<unknown>();
  context.interruptSignal().addEventListener('abort', ended.resolve);
  const farewell = 'The demo has ended. To see your own agents, run: aep setup';

  const folder = await context.app.findPageFolder();
  const app = createApp();
  for (const path of DEMO_PATHS) app.get(path, (c) => serveDemo(c, folder));
  // "Exit demo" leads here.
  app.get('/', (c) => c.text(farewell));
  const respond = getRequestListener(app.fetch, { overrideGlobalObjects: false });
  const server = createServer((request, response) => {
    if (request.url === '/') response.once('close', ended.resolve);
    void respond(request, response);
  });

  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/demo/`;
    await printAddress(context, address);
    context.say(`The demo is running. ${describeStop(context.stderr.isTTY)}`);
    await context.app.openBrowser(address);
    await ended.promise;
    context.say(farewell);
  } finally {
    server.close().closeAllConnections();
  }
}
