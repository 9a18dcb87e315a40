import { localUrl } from '@aepkit/access/internal/owner-token';
import { endpointSettings } from '@aepkit/config';
import { runEndpoint } from '@aepkit/endpoint';

import type { Context } from '../context.js';
import { createServerCommand, type Server } from './server-command.js';

const COMMON_FLAGS = {
  host: ['address', `Address to listen on (default: ${endpointSettings.host.default})`],
  upstream: ['urls', 'Collectors and relays to read from'],
  'token-file': ['file', 'File with the tokens that may connect'],
  'tls-cert': ['file', 'TLS certificate chain (PEM)'],
  'tls-key': ['file', 'TLS private key (PEM)'],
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
