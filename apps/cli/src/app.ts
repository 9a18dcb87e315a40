// What the commands can't import themselves: the apps, and the files of this package.
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

import type { App } from '@aepkit/monitor-commands';

import { findAgent } from './agent-guard/agent.js';
import { isAllowlisted, isOpenCommand } from './agent-guard/allowlist.js';

const load = createRequire(import.meta.url);

export const app: App = {
  version: (load('../package.json') as { version: string }).version,
  main: fileURLToPath(new URL('../bin/aep.js', import.meta.url)),
  hookProgram: fileURLToPath(new URL('../dist/hook.mjs', import.meta.url)),
  loadServers: async (context) => (await import('./servers.js')).defineServers(context),
  renderSessionHtml: async (...args) =>
    (await import('@aepkit/console')).renderSessionHtml(...args),
  findPageFolder: async () => (await import('@aepkit/console')).consoleFolder(),
  openBrowser: async (address) =>
    (await import('@aepkit/monitor-plugins/monitor')).openBrowser(address),
  // scripts/collect-codes.mjs gathers these from the packages' documentation at build time.
  errorCodes: () => load('../dist/codes.json') as ReturnType<App['errorCodes']>,
  isOpenCommand,
  mayRun: (words) => isAllowlisted(words) || findAgent() === undefined,
};
