import { runEndpoint } from '@aepkit/endpoint';

import { createServerCommand } from '../server-command.js';
import { SERVERS } from '../servers.js';

/** `aep relay`. */
export const relayCommand = createServerCommand(SERVERS.relay, (sources) =>
  runEndpoint({ ...SERVERS.relay, sources }),
)
  .description('Run a relay. It passes the Events of collectors and other relays on, from memory.')
  .addHelpText('after', 'Example: aep relay --port 9000 --upstream http://127.0.0.1:8787');
