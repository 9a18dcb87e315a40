// Entry of all `aep` commands except `aep hook`.
import { isLoopback } from '@aepkit/spool/place';

import { EXIT } from './command.js';
import { proxyVariable } from './installation.js';
import { runProgram } from './program.js';
import { say } from './terminal.js';

// If standard error is closed, the command continues.
process.stderr.on('error', () => undefined);
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  // The reader has all that it wants, as in `aep tail | head`.
  if (error.code === 'EPIPE') process.exit(EXIT.ok);
  say(`aep: cannot write to standard output: ${error.message}`);
  process.exit(EXIT.failure);
});

// Requests to this machine must not use a proxy, which would get their token. `fetch` reads `no_proxy` for each request, but does not know ranges
// of addresses. So each address is added when it is used.
if (proxyVariable() !== undefined) {
  const { fetch } = globalThis;
  globalThis.fetch = async (input, init) => {
    const { hostname } = new URL(input instanceof Request ? input.url : input);
    const direct = process.env.no_proxy ?? process.env.NO_PROXY ?? '';
    // `*` means all hosts only if it stands alone, so nothing is added to it.
    if (isLoopback(hostname) && direct !== '*' && !direct.split(',').includes(hostname)) process.env.no_proxy = `${hostname},${direct}`;
    return await fetch(input, init);
  };
}

void runProgram(process.argv).then((code) => (process.exitCode = code));
