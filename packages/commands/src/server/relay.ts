import { localUrl } from '@aepkit/access/internal/owner-token';
import { runEndpoint } from '@aepkit/endpoint';

import type { Context } from '../context.js';
import { createServerCommand, DEPLOYMENT_FLAGS, type Server } from './server-command.js';

const COMMON_FLAGS = {
  ...DEPLOYMENT_FLAGS,
  plugins: ['names', 'Plugins to load, by package name or path'],
  'log-level': ['level', 'silent, error, warn, info or debug'],
} as const;

export function relayCommand(context: Context, relay: Server) {
  return createServerCommand(context, [relay], COMMON_FLAGS, (sources) =>
    runEndpoint({
      ...relay,
      sources,
      hint: ({ url }) => `For other commands to find it, set AEP_URL=${localUrl(url)}`,
    }),
  )
    .description('Run a relay. It accepts Events and passes them on, from a buffer in memory.')
    .addHelpText('after', 'Other commands need its address, in --url or AEP_URL.')
    .addHelpText('after', 'Example: aep relay --port 9000 --upstream http://127.0.0.1:8787');
}
