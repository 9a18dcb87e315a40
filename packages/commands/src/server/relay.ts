import { runEndpoint } from '@aepkit/endpoint';

import type { Context } from '../context.js';
import { createServerCommand, type Server } from './server-command.js';

export function relayCommand(context: Context, relay: Server) {
  return createServerCommand(context, relay, (sources) => runEndpoint({ ...relay, sources }))
    .description('Run a relay. It accepts Events and passes them on, from memory or a --store.')
    .addHelpText('after', 'Example: aep relay --port 9000 --upstream http://127.0.0.1:8787');
}
