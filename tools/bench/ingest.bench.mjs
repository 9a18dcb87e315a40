// Compares ingest by POST into `aep relay` and `aep collector` with a plain node:http server that
// parses each line. Only Events with text give the search index any work. The comparison is by
// processor time, because by the clock the bare server would wait for the load generator.
import { args, median, openBench, size } from '@aepkit/bench-kit';

import { load, startServer, warmUp } from './lib/http-load.mjs';
import { createExcerpts } from './lib/transcripts.mjs';

const ROUNDS = Number(args[0] ?? size(10, 1));
const SPAN_MS = Number(args[1] ?? size(500, 30));
const TITLES = { relay: 'Relay', collector: 'Collector' };

const { row, compare, done } = openBench('ingest');
const servers = [];
const modes = size(['bare', 'relay', 'collector'], ['bare', 'collector']);
for (const mode of modes) servers.push(await startServer(mode));
const ours = servers.filter(({ mode }) => mode !== 'bare');

const createText = createExcerpts(1000, size('.', 'docs'));

for (const [shape, title] of [
  [{ perBatch: 100 }, '100 Events per POST'],
  [{ perBatch: 1 }, 'one Event per POST'],
  [{ perBatch: 100, createText }, '100 Events per POST, with text'],
  [{ perBatch: 1, createText }, 'one Event per POST, with text'],
]) {
  const found = new Map(servers.map(({ mode }) => [mode, []]));
  for (const server of servers) {
    await warmUp(server, shape, {
      events: size(shape.perBatch === 1 ? 20_000 : 150_000, 1),
      ms: size(4_000, SPAN_MS),
    });
  }
  for (let round = 0; round < ROUNDS; round += 1) {
    // Whoever follows the collector shares the machine with its indexing, so the order alternates.
    for (const server of round % 2 === 0 ? servers : servers.toReversed()) {
      found.get(server.mode).push(await load(server, shape, SPAN_MS));
    }
  }
  const rate = (mode, measure) => median(found.get(mode).map((each) => each[measure]));
  for (const { mode } of ours) {
    compare(`${TITLES[mode]}: ${title}`, {
      unit: 'µs of CPU',
      ours: 1e6 / rate(mode, 'cpu'),
      peers: { 'bare node:http': 1e6 / rate('bare', 'cpu') },
    });
  }
  row(`Collector: ${title}`, rate('collector', 'wall'), { unit: 'Events/s' });
}

for (const server of servers) await server.stop();
done();
