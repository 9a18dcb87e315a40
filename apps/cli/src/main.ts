// Entry of all `aep` commands except `aep hook`.
import { EXIT } from '@aepkit/commands';
import { isLoopback } from '@aepkit/spool/target-name';

import { createContext, runAep } from './program.js';

const context = createContext(process);

// If standard error is closed, the command continues.
process.stderr.on('error', () => undefined);
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  // The reader has all that it wants, as in `aep tail | head`.
  if (error.code === 'EPIPE') process.exit(EXIT.ok);
  context.say(`aep: cannot write to standard output: ${error.message}`);
  process.exit(EXIT.failure);
});

// Requests to this machine must not use a proxy, because the proxy would see the access token.
// `no_proxy` cannot name a range such as 127.0.0.0/8. But `fetch` reads that variable for each
// request, so each loopback address is added to it just before its first use.
if (context.proxyVariable() !== undefined) {
  const { fetch } = globalThis;
  globalThis.fetch = async (input, init) => {
    const { hostname } = new URL(input instanceof Request ? input.url : input);
    const direct = process.env.no_proxy ?? process.env.NO_PROXY ?? '';
    // `*` means all hosts only if it stands alone, so nothing is added to it.
    if (isLoopback(hostname) && direct !== '*' && !direct.split(',').includes(hostname)) {
      process.env.no_proxy = `${hostname},${direct}`;
    }
    return await fetch(input, init);
  };
}

// The bundle is CommonJS, which has no `await` at the top level.
void runAep(context, process.argv.slice(2)).then((code) => {
  process.exitCode = code;
});
