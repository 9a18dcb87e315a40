// Runs where the package is installed alone: see tools/packaging/README.md.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { text } from 'node:stream/consumers';

// The README's first program sends its Events here when it is imported.
const lines = [];
const server = createServer(async (request, response) => {
  lines.push(...(await text(request)).trim().split('\n'));
  response.writeHead(202).end();
}).listen(0, '127.0.0.1');
await once(server, 'listening');
process.env.AEP_URL = `http://127.0.0.1:${server.address().port}`;

export const expected = {
  first: {
    logged: [[{ done: true, left: 0, leftBytes: 0, spooled: 0, lost: 0 }]],
    events: [
      '0 run.started',
      '1 x.aepkit.run.usage',
      '2 tool.requested',
      '3 tool.completed',
      '4 run.finished',
      '5 session.ended',
    ],
    hasCause: true,
    leaksContent: false,
  },
  durable: { hasHost: true, done: true, spooled: 1, lost: 0, issue: 'network', newEpoch: true },
  answerable: { done: false, left: 1 },
};

function checkFirst(logged) {
  const events = lines.map((line) => JSON.parse(line));
  return {
    logged,
    events: events.map(({ seq, type }) => `${seq} ${type}`),
    hasCause: events[3].cause === events[2].id,
    leaksContent: lines.join('\n').includes('"ls"'),
  };
}

async function checkDurable(durable) {
  const emitter = await durable('http://127.0.0.1:1/events', 'state');
  const session = await emitter.session('work');
  session.emit('progress.status');
  const { done, spooled, lost, issue } = await emitter.close();

  const restarted = await durable('http://127.0.0.1:1/events', 'state');
  const newEpoch = (await restarted.session('work')).epoch > session.epoch;
  await restarted.close();
  const hasHost = session.source.includes(encodeURIComponent(hostname()));
  return { hasHost, done, spooled, lost, issue: issue.code, newEpoch };
}

async function checkAnswerable(answerable) {
  const emitter = answerable(
    'ws://127.0.0.1:1/socket',
    'a-token-of-the-test-0123',
    () => undefined,
  );
  (await emitter.session()).emit('progress.status');
  const { done, left } = await emitter.close({ timeoutMs: 50 });
  return { done, left };
}

export async function run({ programs, logged }) {
  server.closeAllConnections();
  server.close();
  const { durable, answerable } = Object.assign({}, ...programs);
  return {
    first: checkFirst(logged),
    durable: await checkDurable(durable),
    answerable: await checkAnswerable(answerable),
  };
}
