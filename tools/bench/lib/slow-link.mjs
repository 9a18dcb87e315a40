// A TCP proxy that adds 5 ms to each round trip. It runs in a process of its own, so that the load
// generator can't hold it up.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

/** Returns a port that leads to `port`, until this process ends. */
export async function startSlowLink(port) {
  const child = fork(import.meta.filename, [port], { execArgv: [], stdio: 'ignore' });
  const [linkPort] = await once(child, 'message');
  child.unref();
  child.channel.unref();
  return linkPort;
}

function forward(from, to, ms) {
  from.on('data', (chunk) => setTimeout(() => to.write(chunk), ms));
  from.on('close', () => setTimeout(() => to.end(), ms));
  from.on('error', () => undefined);
}

if (process.argv[1] === import.meta.filename) {
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: '127.0.0.1', port: Number(process.argv[2]), noDelay: true });
    forward(near, far, 2);
    forward(far, near, 3);
  });
  server.listen(0, '127.0.0.1', () => process.send(server.address().port));
  process.on('disconnect', () => process.exit());
}
