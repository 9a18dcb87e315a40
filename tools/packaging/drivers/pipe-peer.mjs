// The other process of `pipes.mjs`: node pipe-peer.mjs serve|push ADDRESS
import { stat } from 'node:fs/promises';

import { connect, serve } from '@aepkit/weida';
import { Broker } from '@aepkit/weida/broker';

const [role, address] = process.argv.slice(2);

if (role === 'push') {
  const peer = connect(address);
  await peer.push('/jobs', 0);
  await new Promise((resolve) => process.stdin.once('data', resolve));
  for (let id = 1; id < 10; id++) await peer.push('/jobs', id);
  // As weida's Rust command does, leave as soon as the kernel has the bytes.
  process.exit(0);
}

const server = await serve(address);
const publisher = server.publisher('/news');
const broker = new Broker(server, { '/queue': {} });
const pushed = [];
server.reply('/echo', (request) => request);
server.reply('/peer', (request) => request.peer);
server.reply('/pushed', () => pushed);
server.reply('/queued', () => broker.stats('/queue'));
server.reply('/stat', () => stat('.'));
server.reply('/exit', () => process.exit(7));
server.reply('/close', () => {
  void server.close();
  return true;
});
server.reply('/publish', async () => {
  for (let id = 0; id < 200; id++) {
    await publisher.ready(Infinity);
    publisher.publish('a', id);
  }
  return true;
});
for await (const message of server.pull('/jobs')) pushed.push(await message.json());
