// The table's servers, other than the apps. They report on stderr, since stdout may be a transport.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

import { runProducer, SubscriptionProducer } from '@aepkit/subscription-model';
import { pipeDuplex } from '@aepkit/subscription-model/pipe';
import { webSocketAcceptor } from '@aepkit/subscription-model/websocket';
import { connect, loadIdentity, serve } from '@aepkit/weida';
import { Broker } from '@aepkit/weida/broker';

const { name, transport, address, listen, port, token } = JSON.parse(process.argv[2]);
const options = transport === 'QUIC' ? { identity: await loadIdentity('key.pem') } : {};

/** Takes Events as the apps do, so that a test can feed every server in the same way. */
function acceptEvents(onEvent) {
  return createServer(async (request, response) => {
    const lines = (await text(request)).trim().split('\n');
    for (const line of lines) await onEvent(JSON.parse(line));
    response.writeHead(202).end(JSON.stringify({ accepted: lines.length }));
  }).listen(port, '127.0.0.1', () => console.error(`ready at ${port}`));
}

const SERVERS = {
  async createServer() {
    const aep = (await import('@aepkit/server')).createServer({ token });
    process.once('SIGTERM', () => aep.close());
    console.error(`ready at ${await aep.listen(port)}`);
  },

  async puller() {
    const jobs = (await serve(listen, options)).pull('/jobs');
    console.error(`ready at ${listen}`);
    for await (const job of jobs) console.error(`got ${await job.text()}`);
  },

  async broker() {
    new Broker(await serve(listen, options), { '/jobs': {} });
    const peer = connect(address, options);
    acceptEvents((event) => peer.request('/jobs', event));
  },

  async producer() {
    const onIncident = ({ type }) => console.error(type);
    const producer = new SubscriptionProducer({ source: 'memory:main', onIncident });
    const run = (duplex) => runProducer(producer, duplex, { transport });
    const accept = webSocketAcceptor();
    const server = acceptEvents((event) => producer.publish({ type: event.type, payload: event }));
    if (transport === 'pipes') await run(pipeDuplex(process.stdin, process.stdout));
    else server.on('upgrade', (request, socket, head) => accept(request, socket, head, run));
  },
};

await SERVERS[name]();
