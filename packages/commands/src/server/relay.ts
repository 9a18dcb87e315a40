import { runEndpoint } from '@aepkit/endpoint';

import type { Context } from '../context.js';
import { createServerCommand, type Server } from './server-command.js';

/** `aep relay`. */
export function relayCommand(context: Context, relay: Server) {
  return createServerCommand(context, relay, (sources) => runEndpoint({ ...relay, sources }))
    .description(
      'Run a relay. It passes the Events of collectors and other relays on, from memory.',
    )
    .addHelpText('after', 'Example: aep relay --port 9000 --upstream http://127.0.0.1:8787');
}
