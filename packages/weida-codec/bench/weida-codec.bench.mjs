// Compares decoding and encoding of DATA headers with cborg and cbor-x, which check less, and with
// copying the bytes. Compares filters with splitting both sides at their dots. Prints ratios. Run
// after a build: node bench/weida-codec.bench.mjs [--json] [--smoke]
import { findPeer, openBench, size } from '@aepkit/bench-kit';
import { decode as cborgDecode, encode as cborgEncode } from 'cborg';

import { encodeHeader } from '../dist/encode-frame.js';
import { decodeHeader, TopicFilter, TopicFilterIndex } from '../dist/index.js';

const bench = openBench('weida-codec');
const ROUNDS = size(101, 5);
const CALLS = size(20_000, 2000);

let sink;

/**
 * Returns the best time per call of several alternating rounds in nanoseconds, because other load
 * can only make a run slower.
 */
function measure(calls) {
  const best = Object.fromEntries(Object.keys(calls).map((name) => [name, Infinity]));
  for (let round = 0; round < ROUNDS; round++) {
    for (const [name, call] of Object.entries(calls)) {
      const start = process.hrtime.bigint();
      for (let i = 0; i < CALLS; i++) sink = call(i);
      best[name] = Math.min(best[name], Number(process.hrtime.bigint() - start) / CALLS);
    }
  }
  return best;
}

const cborX = findPeer('cbor-x');
if (cborX?.isNativeAccelerationEnabled === false) throw new Error('cbor-x lacks its native addon');
const PEERS = cborX ? 'best of cbor-x, cborg' : 'cborg';
const objects = cborX && new cborX.Decoder({ mapsAsObjects: true, useRecords: false });
const maps = cborX && new cborX.Decoder({ mapsAsObjects: false, useRecords: false });
const plain = findPeer('cbor-x/decode-no-eval');
const withoutAddon = plain && new plain.Decoder({ mapsAsObjects: false, useRecords: false });
const encoder = cborX && new cborX.Encoder({ mapsAsObjects: false, useRecords: false });
const lenient = { useMaps: true };
const strict = {
  useMaps: true,
  strict: true,
  allowIndefinite: false,
  rejectDuplicateMapKeys: true,
};

const TRACEPARENT = '00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01';
const SHORT = { kind: 'DATA', endpoint: '/md', topic: 'px.eur' };
const FRAMES = { short: SHORT, traced: { ...SHORT, traceparent: TRACEPARENT } };

/** Prints the times for people. */
function show(title, best) {
  bench.say(title);
  for (const [name, ns] of Object.entries(best)) {
    bench.say(`  ${name.padEnd(24)} ${ns.toFixed(1).padStart(8)} ns`);
  }
}

for (const [label, frame] of Object.entries(FRAMES)) {
  const header = Uint8Array.from(encodeHeader(frame));
  const map = cborgDecode(header, lenient);
  const buffer = Buffer.from(header);
  const decode = measure({
    ours: () => decodeHeader(frame.kind, header),
    ...(cborX && {
      'cbor-x, maps': () => maps.decode(header),
      'cbor-x, objects': () => objects.decode(header),
      'cbor-x, without addon': () => withoutAddon.decode(header),
      'cbor-x, Buffer, maps': () => maps.decode(buffer),
      'cbor-x, Buffer, objects': () => objects.decode(buffer),
    }),
    cborg: () => cborgDecode(header, lenient),
    'cborg, strict': () => cborgDecode(header, strict),
    'bare copy': () => header.slice(),
  });
  const encode = measure({
    ours: () => encodeHeader(frame),
    ...(cborX && {
      'cbor-x': () => encoder.encode(map),
      'cbor-x, reused buffer': () => encoder.encode(map, cborX.REUSE_BUFFER_MODE),
    }),
    cborg: () => cborgEncode(map),
    'bare copy': () => header.slice(),
  });
  const fastest = (best) =>
    Math.min(
      ...Object.entries(best)
        .filter(([name]) => name.startsWith('cbor'))
        .map(([, ns]) => ns),
    );
  for (const [verb, times] of Object.entries({ Decode: decode, Encode: encode })) {
    const task = `${verb} a ${label} weida header`;
    show(task, times);
    bench.compare(task, {
      unit: 'ns',
      ours: times.ours,
      peers: { [PEERS]: fastest(times) },
    });
    bench.row(`${task}: time against a bare copy`, times.ours / times['bare copy']);
  }
}

/** Matches a filter by splitting the topic at its dots. */
function cut(filter, topic) {
  const wanted = filter === '' ? ['#'] : filter.split('.');
  const given = topic.split('.');
  for (let i = 0; i < wanted.length; i++) {
    if (wanted[i] === '#') return true;
    if (i >= given.length || (wanted[i] !== '*' && wanted[i] !== given[i])) return false;
  }
  return wanted.length === given.length;
}

const TOPICS = [
  'px.eur',
  'px.usd.spot',
  'sensors.1.temp',
  'sensors.a.b.temp',
  'ctl.stop.now',
  'orders.eu.42.filled',
];
for (const text of ['sensors.*.temp', 'ctl.#', 'px.eur']) {
  const filter = TopicFilter.parse(text);
  const pattern = new RegExp(
    `^${text
      .replaceAll('.', '\\.')
      .replaceAll('*', '[^.]*')
      .replace(/\\\.#$/, '(?:\\..*)?')}$`,
    's',
  );
  const best = measure({
    ours: (i) => filter.matches(TOPICS[i % TOPICS.length]),
    'cut at dots': (i) => cut(text, TOPICS[i % TOPICS.length]),
    'regular expression': (i) => pattern.test(TOPICS[i % TOPICS.length]),
    'bare comparison': (i) => TOPICS[i % TOPICS.length] === text,
  });
  show(`match ${text}`, best);
  bench.row(
    `match ${text}: speed against a regular expression`,
    best['regular expression'] / best.ours,
  );
  bench.row(`match ${text}: time against a bare comparison`, best.ours / best['bare comparison']);
}

const indexOf = (count) => {
  const index = new TopicFilterIndex();
  for (let i = 0; i < count; i++) index.add(TopicFilter.parse(`s${i}.*.temp`), i);
  for (const text of ['sensors.*.temp', 'px.#']) index.add(TopicFilter.parse(text), text);
  return index;
};
const [few, many] = [indexOf(20), indexOf(size(10_000, 200))];
const index = measure({
  '20 filters': (i) => few.match(TOPICS[i % TOPICS.length]),
  '10,000 filters': (i) => many.match(TOPICS[i % TOPICS.length]),
});
show('index', index);
bench.row(
  'index: time with 10,000 filters against 20, equal matches',
  index['10,000 filters'] / index['20 filters'],
  { atMost: 1.5 },
);
bench.done();

// Use the results, so that the engine cannot skip the work.
if (sink === Symbol.for('never')) bench.say(String(sink));
