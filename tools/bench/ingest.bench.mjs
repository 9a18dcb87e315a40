// Compares ingest by POST into `aep relay` and `aep collector` with a plain node:http server that
// parses each line. Only Events with text give the search index any work.
import { args, median, openBench, size } from './lib/bench.mjs';
import { load, startServer, warmUp } from './lib/http-load.mjs';
import { createExcerpts } from './lib/transcripts.mjs';

const ROUNDS = Number(args[0] ?? size(11, 1));
const SPAN_MS = Number(args[1] ?? size(500, 30));
const TITLES = { relay: 'relay', collector: 'collector, durable' };

const { say, row, done } = openBench('ingest');
const servers = [];
const modes = size(['bare', 'relay', 'collector'], ['bare', 'collector']);
for (const mode of modes) servers.push(await startServer(mode));
const ours = servers.filter(({ mode }) => mode !== 'bare');

const createText = createExcerpts(1000, size('.', 'docs'));

for (const [shape, title, targets] of [
  [{ perBatch: 100 }, 'NDJSON, 100 per POST, no text', { collector: 0.1 }],
  [{ perBatch: 1 }, 'one Event per POST, no text', { collector: 0.15 }],
  [{ perBatch: 100, createText }, 'NDJSON, 100 per POST, 1 KB of text each', {}],
  [{ perBatch: 1, createText }, 'one Event per POST, 1 KB of text', {}],
]) {
  const found = new Map(servers.map(({ mode }) => [mode, []]));
  for (const server of servers) {
    await warmUp(server, shape, {
      events: size(shape.perBatch === 1 ? 20_000 : 150_000, 1),
      ms: size(4_000, SPAN_MS),
    });
  }
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const server of servers) {
      found.get(server.mode).push(await load(server, shape, SPAN_MS));
    }
  }
  const ratio = (mode, measure) =>
    median(
      found.get(mode).map((reached, round) => reached[measure] / found.get('bare')[round][measure]),
    );
  const rate = (mode, measure) =>
    (median(found.get(mode).map((each) => each[measure])) / 1000).toFixed(1);
  say(
    `${title}: bare ${rate('bare', 'wall')} k Events/s, ${rate('bare', 'cpu')} k per second of processor time`,
  );
  for (const { mode } of ours) {
    const note = `by processor time ${ratio(mode, 'cpu').toFixed(3)}×, without the system's part ${ratio(mode, 'user').toFixed(2)}×; ${rate(mode, 'wall')} k Events/s`;
    row(`${title}: ${TITLES[mode]}`, ratio(mode, 'wall'), {
      atLeast: targets[mode],
      note,
    });
  }
}

for (const server of servers) await server.stop();
done();
