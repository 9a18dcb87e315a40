// Compares the cost of reporting a tool call with that of an OpenTelemetry log record, if it's
// installed in tools/bench/peers. Every side ends with the bytes that it would send, without I/O.
// The peers always send the text, and check nothing.
import { readdirSync, readFileSync } from 'node:fs';

import { cpuSince, findPeer, inTurns, openBench, size } from '@aepkit/bench-kit';

import { createEmitter, memoryTransport } from '../dist/index.js';

const bench = openBench('emitter/emitter');
const OPENTELEMETRY = 'OpenTelemetry';
const BATCH_EVENTS = 100;
const ROUNDS = size(15, 1);
/** V8 keeps optimizing for tens of thousands of calls. */
const WARM_UP_ROUNDS = size(15, 0);

/** The text is source code, as if a tool had read or written a file. */
const FOLDER = new URL('../src/', import.meta.url);
const SOURCE = readdirSync(FOLDER)
  .map((name) => readFileSync(new URL(name, FOLDER), 'latin1'))
  .join('');
const tool = { name: 'Bash' };

/**
 * Returns a different text for each index, so that no cache helps. Most real tool output is in
 * strings with a character beyond Latin-1, which are much slower to encode.
 */
function createText(index, chars, mark = '✓') {
  const start = (index * 7919) % (SOURCE.length - chars);
  // Parsing makes a flat string, as reading from a tool would.
  return JSON.parse(JSON.stringify(mark + SOURCE.slice(start, start + chars)));
}

const result = (chars, mark) => (index) => ({
  type: 'tool.completed',
  attributes: { status: 'success', duration_ms: index },
  content: { result: createText(index, chars, mark) },
});
/** Alternates between a call's start and its end, since a session only keeps so many open. */
const call = (chars, mark) => (index) => {
  if (index % 2 === 1) return { type: 'tool.completed', content: { result: 'OK' }, endsCall: true };
  const args = { path: `src/${index}.ts`, content: createText(index, chars, mark) };
  return { type: 'tool.requested', content: { args } };
};

/** A target is a speed relative to OpenTelemetry's, so 0.455 is 2.2 times slower. */
const CASES = [
  { task: 'A small result', create: result(280, ''), events: 4000, target: 0.455 },
  { task: 'A 4 KB result', create: result(4000), events: 1000, target: 2 },
  {
    task: 'A 4 KB result at full',
    create: result(4000),
    ceiling: 'full',
    events: 1000,
    target: 0.455,
  },
  { task: 'A 4 KB result at redacted', create: result(4000), ceiling: 'redacted', events: 200 },
  { task: 'A call with small arguments', create: call(60, ''), events: 1000 },
  { task: 'A call with 64 KB of arguments', create: call(64_000), events: 200 },
  { task: 'The same at full', create: call(64_000), ceiling: 'full', events: 10 },
];

// Each side returns a function that reports a batch of items.

async function aepkit(ceiling) {
  const send = async (batch) => void Buffer.from(batch.map(({ json }) => json).join('\n'));
  const session = await createEmitter({ agent: 'a', ceiling, transport: { send } }).session();
  return async (items) => {
    let lastId;
    for (const { type, data, endsCall } of items) {
      lastId = session.emit(type, { data, cause: endsCall ? lastId : undefined });
    }
    await session.flush();
  };
}

/** Returns a side for each encoding of OTLP, or none if OpenTelemetry isn't installed. */
function openTelemetry() {
  const sdk = findPeer('@opentelemetry/sdk-logs');
  const otlp = findPeer('@opentelemetry/otlp-transformer');
  if (sdk === undefined || otlp === undefined) return [];

  return [otlp.JsonLogsSerializer, otlp.ProtobufLogsSerializer].map((serializer) => {
    const exporter = {
      export(logs, done) {
        serializer.serializeRequest(logs);
        done({ code: 0 });
      },
      async forceFlush() {},
    };
    const processors = [new sdk.BatchLogRecordProcessor({ exporter })];
    const provider = new sdk.LoggerProvider({ processors });
    const logger = provider.getLogger('a');
    return async (items) => {
      for (const { record } of items) logger.emit(record);
      await provider.forceFlush();
    };
  });
}

function toItem({ type, attributes, content, endsCall }) {
  return {
    type,
    endsCall,
    data: { tool, ...attributes, ...content },
    record: {
      eventName: type,
      body: content.result ?? content.args,
      attributes: { session: 's1', 'tool.name': tool.name, ...attributes },
    },
  };
}

for (const { task, create, ceiling, events, target } of CASES) {
  const count = size(events, 2);
  const items = Array.from({ length: count }, (_, index) => toItem(create(index)));
  const sides = [await aepkit(ceiling), ...openTelemetry()].map((report) => async () => {
    for (let at = 0; at < count; at += BATCH_EVENTS) {
      await report(items.slice(at, at + BATCH_EVENTS));
    }
  });
  await inTurns(WARM_UP_ROUNDS, count, sides);
  const times = (await inTurns(ROUNDS, count, sides)).map(({ cpu }) => cpu / 1000);
  const [ours, ...encodings] = times;
  const peers = encodings.length > 0 ? { [OPENTELEMETRY]: Math.min(...encodings) } : {};
  bench.compare(task, { unit: 'µs of CPU', ours, peers, targets: { [OPENTELEMETRY]: target } });
}

// The cost of a dead transport: every Event replaces an older one.
const transport = memoryTransport();
transport.fail(true);
const emitter = createEmitter({ agent: 'a', transport, onIssue() {} });
const session = await emitter.session();
const FLOOD = size(200_000, 100);
globalThis.gc?.();
const heapBefore = process.memoryUsage().heapUsed;
const from = process.cpuUsage();
for (let count = 0; count < FLOOD; count += 1) {
  session.emit('progress.status', { data: { percent: count % 100 } });
}
bench.row('With a dead transport, per Event', cpuSince(from) / FLOOD, { unit: 'µs of CPU' });
globalThis.gc?.();
bench.row('With a dead transport, held', (process.memoryUsage().heapUsed - heapBefore) / 1024, {
  unit: 'KiB',
  note: `the queue counts ${Math.round(emitter.stats().queuedBytes / 1024)} KiB`,
});
await emitter.close({ timeoutMs: 0 });

// A web server gives each message a session.
const server = createEmitter({ agent: 'a', transport: { async send() {} } });
const SESSIONS = size(20_000, 200);
globalThis.gc?.();
const heapAtStart = process.memoryUsage().heapUsed;
for (let count = 1; count <= SESSIONS; count += 1) {
  const message = await server.session({ prefix: 'kim' });
  await message.run('Hello', (run) => run.tool('find', {}, () => 'OK'));
  message.end();
  if (count % 100 === 0) await server.flush();
}
globalThis.gc?.();
const heldMb = (process.memoryUsage().heapUsed - heapAtStart) / 1e6;
bench.row(`After ${SESSIONS} ended sessions, held`, heldMb, { unit: 'MB', atMost: 10 });
await server.close();
bench.done();
