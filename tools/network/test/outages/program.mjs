// The table's programs. They report on stderr, since stdout may be a transport. None of them calls
// `process.exit`, so whatever keeps a closed one alive fails its test.
import { once } from 'node:events';
import { setImmediate, setTimeout } from 'node:timers/promises';

import { CodedError } from '@aepkit/utils';

const settings = JSON.parse(process.argv[2]);
const { name, transport, address, token, count, isPatient, awaitsSignal, workMs = 0 } = settings;

/** For a server that comes back, however long that takes. Otherwise, the defaults are on trial. */
const PATIENCE = isPatient ? { maxAttempts: Infinity, maxRetryMs: Infinity } : {};
const CLIENTS = {
  HTTP: () => import('@aepkit/client/http'),
  WebSocket: () => import('@aepkit/client'),
  MQTT: () => import('@aepkit/binding-mqtt/client'),
  Unix: () => import('@aepkit/binding-weida/client'),
  QUIC: () => import('@aepkit/binding-weida/client'),
};
const onStatus = ({ type }) => console.error(type);

async function credentials() {
  if (transport === 'Unix') return {};
  if (transport !== 'QUIC') return { token };
  const { loadIdentity } = await import('@aepkit/weida');
  return { identity: await loadIdentity('key.pem') };
}

async function connectClient() {
  const { connect } = await CLIENTS[transport]();
  return connect(address, { ...(await credentials()), ...PATIENCE });
}

async function connectPeer() {
  const { connect } = await import('@aepkit/weida');
  return connect(address, await credentials());
}

/** Sends one message, and the others once stdin has ended. Then it closes. */
async function sendAll(send, close) {
  await send(0);
  console.error('connected');
  await once(process.stdin.resume(), 'end');
  const sendRest = async () => {
    for (let number = 1; number < count; number += 1) await send(number);
  };
  // By then, the first of them is on its way.
  void setImmediate().then(() => console.error('sending'));
  try {
    await sendRest().finally(close);
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    console.error(`failed ${error.message}`);
  }
}

async function emitAll(wrap) {
  const { createEmitter } = await import('@aepkit/emitter');
  const { httpTransport } = await import('@aepkit/emitter/http');
  const { webSocketTransport } = await import('@aepkit/emitter/websocket');
  const create = transport === 'HTTP' ? httpTransport : webSocketTransport;
  const emitter = createEmitter({
    agent: 'test',
    transport: await wrap(create({ url: address, token })),
  });
  const session = await emitter.session();
  const deliver = async () => {
    for (;;) {
      const { left, spooled } = await emitter.flush();
      if (left + spooled === 0) return;
      await setTimeout(100);
    }
  };
  await sendAll(
    async (number) => {
      session.emit('x.shop.order.placed', { subject: String(number) });
      if (number === 0) await deliver();
    },
    async () => {
      // A spool's `close` doesn't wait for an endpoint that isn't responding.
      if (isPatient && name === 'spooler') await deliver();
      const { left, spooled, issue } = await emitter.close(
        isPatient ? { timeoutMs: Infinity } : {},
      );
      console.error(left > 0 ? `failed ${issue.message}` : `spooled ${spooled}`);
    },
  );
}

async function work({ seq }) {
  await setTimeout(workMs);
  console.error(`got ${seq}`);
}

async function consumePipes() {
  const { runConsumer, SubscriptionConsumer } = await import('@aepkit/subscription-model');
  const { pipeDuplex } = await import('@aepkit/subscription-model/pipe');
  const duplex = pipeDuplex(process.stdin, process.stdout);
  const consumer = new SubscriptionConsumer({
    source: 'agent:test',
    send: (text) => duplex.send(text),
    onItem(item) {
      onStatus(item);
      if (item.type !== 'event') return;
      // Blocking work lets the pipe fill up.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, workMs);
      console.error(`got ${item.message.payload.seq}`);
      consumer.processed(item);
    },
  });
  consumer.subscribe({ types: '*', delivery_mode: 'at_least_once', from_cursor: 'earliest' });
  await runConsumer(consumer, duplex);
}

const PROGRAMS = {
  async client() {
    const client = await connectClient();
    const time = new Date().toISOString();
    const event = {
      aep: '0.1',
      type: 'x.shop.order.placed',
      time,
      source: 'app:test',
      agent: 'test',
    };
    await sendAll(
      (seq) => client.send({ ...event, id: `e${seq}`, session: 's1', seq, subject: String(seq) }),
      () => client.close(),
    );
  },

  emitter: () => emitAll((direct) => direct),

  async spooler() {
    const { spoolTransport } = await import('@aepkit/emitter/spool');
    await emitAll((direct) => spoolTransport({ path: 'spool', transport: direct }));
  },

  /** Each turn waits to be allowed a call, and then to be stopped. */
  async agent() {
    const { createEmitter, SESSION_COMMANDS } = await import('@aepkit/emitter');
    const { webSocketTransport } = await import('@aepkit/emitter/websocket');
    const emitter = createEmitter({
      agent: 'test',
      transport: webSocketTransport({ url: address, token, onStatus }),
      accepts: SESSION_COMMANDS,
    });
    async function takeTurn(number) {
      const session = await emitter.session({ prefix: number });
      const run = session.startRun();
      const stopped = once(run.signal, 'abort');
      const { option } = await session.ask({ prompt: 'Refund?', run: run.id });
      if (option === 'allow') console.error(`got ${number}`);
      await stopped;
      run.fail(run.signal.reason);
    }
    async function askUntilStdinEnds() {
      const session = await emitter.session({ prefix: 'withdrawn' });
      const withdrawal = new AbortController();
      process.stdin.resume().on('end', () => withdrawal.abort());
      const { outcome } = await session
        .ask({ prompt: 'Still there?', signal: withdrawal.signal })
        .catch((error) => error.cause);
      console.error(outcome);
    }
    const done = Promise.all([takeTurn(0), takeTurn(1), askUntilStdinEnds()]);
    await setImmediate();
    await emitter.flush({ timeoutMs: Infinity });
    console.error('asked');
    await done;
    await emitter.close();
  },

  async pusher() {
    const peer = await connectPeer();
    await sendAll(
      (number) => peer.push('/jobs', String(number)),
      () => peer.close(),
    );
  },

  async reader() {
    const client = await connectClient();
    const filter = { type: 'x.shop.order.placed' };
    for await (const event of client.subscribe({ filter, from: 'all', onStatus })) {
      await work(event);
    }
  },

  async consumer() {
    if (transport === 'pipes') return consumePipes();
    const { connect } = await import('@aepkit/subscription-model/client');
    const filter = { types: 'x.shop.order.placed' };
    const messages = connect(address, { token }).subscribe({ filter, from: 'all', onStatus });
    for await (const message of messages) await work(message.aep_event ?? message.payload);
  },

  async worker() {
    const { consume } = await import('@aepkit/weida/broker');
    const peer = await connectPeer();
    const stop = new AbortController();
    const stopped = once(process, 'SIGTERM').then(() => stop.abort());
    for await (const job of consume(peer, '/jobs', { signal: stop.signal })) {
      console.error('working');
      if (awaitsSignal) await stopped;
      await work(await job.json());
      await job.processed();
    }
    await peer.close();
  },
};

await PROGRAMS[name]();
