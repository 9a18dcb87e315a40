// Entry of all `aep` commands except `aep hook`.
const [command, ...rest] = process.argv.slice(2);

if ((command === '--version' || command === '-V') && rest.length === 0) {
  const { VERSION } = await import('./version.js');
  process.stdout.write(`${VERSION}\n`);
} else {
  const { quietPipes } = await import('./terminal.js');
  quietPipes();
  const { bypassProxyForLoopback } = await import('./proxy.js');
  bypassProxyForLoopback();
  const { runProgram } = await import('./program.js');
  process.exitCode = await runProgram(process.argv);
}
