// Sends far more Events than fit into a small container, to a relay and to a collector on each
// store, with default settings. Every Event must be accepted, and memory must stop growing.
// It needs Linux, and skips a store whose server isn't installed.
//
//   node tools/bench/memory.bench.mjs [relay] [files] [postgres] [nats] [monitor] [long] [short]
//                                     [--events-mb 2000] [--memory-mb 512] [--batch 100]
import { once } from 'node:events';
import { request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import { args, median, openBench, size } from '@aepkit/bench-kit';
import { hasNats, startNats } from '@aepkit/testkit/nats';
import { hasPostgres, startPostgres } from '@aepkit/testkit/postgres';

import { eventText } from './lib/events.mjs';
import { createHome, startProgram } from './lib/program.mjs';

const { values: options, positionals: words } = parseArgs({
  args,
  allowPositionals: true,
  options: {
    'events-mb': { type: 'string', default: size('2000', '0.5') },
    'memory-mb': { type: 'string', default: '512' },
    batch: { type: 'string', default: '100' },
  },
});
const MB = 2 ** 20;
const TOTAL_BYTES = Number(options['events-mb']) * 1e6;
const MEMORY_MB = Number(options['memory-mb']);
const BATCH_EVENTS = Number(options.batch);
if (![TOTAL_BYTES, MEMORY_MB, BATCH_EVENTS].every((value) => value > 0)) {
  throw new RangeError('sizes must be positive numbers');
}

const EMITTERS = 16;
const SAMPLE_MS = 100;
const RETRY_MS = 1000;
/** A server that rejects a batch this often is stuck. */
const MAX_ATTEMPTS = 120;
/** The Events in each session. With `short`, 2 GB are 600,000 sessions, none of which is ended. */
const SHAPES = { long: Infinity, short: 5 };

const STORES = {
  relay: async () => ({ role: 'relay' }),
  files: async () => ({ variables: { AEP_STORE: createHome() } }),
  async postgres() {
    if (!hasPostgres) return undefined;
    const server = await startPostgres();
    return { server, variables: { AEP_STORE: server.url, PGPASSWORD: server.password } };
  },
  async nats() {
    if (!hasNats) return undefined;
    const server = await startNats();
    const plugin = join(import.meta.dirname, '../../packages/log-nats');
    return { server, variables: { AEP_STORE: server.url, AEP_PLUGINS: plugin } };
  },
  monitor: async () => ({ role: 'monitor' }),
};

// Each server and folder is removed when this process exits.
process.setMaxListeners(0);
process.once('SIGINT', () => process.exit(130));
const bench = openBench('memory');

/** Returns the names that the command line has chosen, or else `fallback`. */
function choose(names, fallback = names) {
  const chosen = names.filter((name) => words.includes(name));
  return chosen.length > 0 ? chosen : fallback;
}

/** Yields an emitter's batches for ever. Its sessions' names are as long as a UUID. */
function* createBatches(emitter, sessionEvents) {
  // Filling in a template is much cheaper than serializing each Event.
  const template = eventText(0, { id: '@'.repeat(26), session: '@'.repeat(36) });
  const [a, b, c, d, e] = template.split(/@+|(?<="seq":)0/);
  for (let count = 0; ;) {
    let body = '';
    for (const end = count + BATCH_EVENTS; count < end; count += 1) {
      const id = String(count).padStart(26, '0');
      const session = `${emitter}-${Math.floor(count / sessionEvents)}`.padStart(36, '0');
      body += `${a}${id}${b}${session}${c}${session}${d}${count % sessionEvents}${e}\n`;
    }
    yield body;
  }
}

/** Posts a batch until it's accepted, and returns how often it was rejected. */
async function post(port, body) {
  // Each request gets a connection, because on a busy machine a server can close an idle one just
  // as we reuse it. Without `keep-alive`, it would hang up on a large body that it rejects.
  const headers = {
    'aep-version': '0.1',
    'content-type': 'application/x-ndjson',
    connection: 'keep-alive',
  };
  const options = { method: 'POST', headers, agent: false };
  for (let attempt = 1; ; attempt += 1) {
    const sending = request(`http://127.0.0.1:${port}/events`, options).end(body);
    const [response] = await once(sending, 'response');
    const answer = await text(response);
    sending.destroy();
    if (response.statusCode === 202) return attempt - 1;
    bench.say(answer);
    if (response.statusCode !== 503 || attempt === MAX_ATTEMPTS) throw new Error(answer);
    await sleep(RETRY_MS);
  }
}

/** Returns the server's memory in MB, for each tenth of the Events, and the rejected requests. */
async function fill(program, sessionEvents) {
  const tenths = Array.from({ length: 10 }, () => []);
  let sentBytes = 0;
  let rejected = 0;
  const sample = () => {
    const mb = program.readMemory() / MB;
    tenths[Math.min(9, Math.floor((10 * sentBytes) / TOTAL_BYTES))].push(mb);
    if (mb > MEMORY_MB) throw new Error(`a container would have killed it, at ${mb} MB`);
  };
  async function emit(emitter) {
    for (const body of createBatches(emitter, sessionEvents)) {
      if (sentBytes >= TOTAL_BYTES) return;
      sentBytes += body.length;
      const rejections = await post(program.port, body);
      rejected += rejections;
    }
  }
  const timer = setInterval(sample, SAMPLE_MS);
  try {
    await Promise.all(Array.from({ length: EMITTERS }, (_, emitter) => emit(emitter)));
  } catch (cause) {
    bench.say(program.messages.join('\n'));
    throw new Error(`it failed after ${Math.round(sentBytes / 1e6)} MB of Events`, { cause });
  } finally {
    clearInterval(timer);
  }
  sample();
  return { tenths, rejected };
}

async function measure(name, shape) {
  const store = await STORES[name]();
  if (store === undefined) return;
  const { role = 'collector', variables, server } = store;
  const program = await startProgram(role, variables, { memoryMb: MEMORY_MB });
  const { tenths, rejected } = await fill(program, SHAPES[shape]);
  await program.stop();
  await server?.remove();

  const title = `${name}, ${shape} sessions`;
  // In the first half, buffers and caches fill.
  const [middle, end] = [tenths.slice(4, 6), tenths.slice(8)].map((part) => median(part.flat()));
  bench.row(`${title}: requests rejected`, rejected, { unit: 'requests', atMost: 0 });
  bench.row(`${title}: peak memory`, Math.max(...tenths.flat()), { unit: 'MB', atMost: MEMORY_MB });
  bench.row(`${title}: memory at the end against the middle`, end / middle, {
    atMost: 1.1,
    note: `MB by tenths: ${tenths.map((tenth) => Math.round(median(tenth))).join(' ')}`,
  });
}

if (process.platform === 'linux') {
  // The monitor's history takes several times the size of the Events, so it has to be named.
  for (const name of choose(Object.keys(STORES), ['relay', 'files', 'postgres', 'nats'])) {
    for (const shape of choose(Object.keys(SHAPES))) await measure(name, shape);
  }
}
bench.done();
