// Entry of all `aep` commands except `aep hook`.
import { runProgram } from './program.js';
import { bypassProxyForLoopback } from './proxy.js';
import { quietPipes } from './terminal.js';

quietPipes();
bypassProxyForLoopback();
void runProgram(process.argv).then((code) => (process.exitCode = code));
