// Measures how long an index takes to match an Event against many filters.
import { openBench, size } from '@aepkit/bench-kit';

import { compileFilter, FilterIndex } from '../dist/index.js';

const { say, row, done } = openBench('attr-match');

const AGENTS = 20;
const SEVERITIES = ['debug', 'info', 'info', 'info', 'notice', 'warning', 'error'];
const CATEGORIES = ['run', 'tool', 'session', 'progress', 'attention', 'error'];
const TYPES = CATEGORIES.flatMap((category) =>
  Array.from({ length: 10 }, (_, i) => `${category}.kind${i}`),
);

let state = 42;
function random(below) {
  state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
  return Math.floor((state / 2 ** 32) * below);
}

function makeEvent(i, sessions) {
  const session = random(sessions);
  const agent = session % AGENTS;
  return JSON.parse(
    JSON.stringify({
      aep: '0.1',
      id: `01K7M0V5Q8C3T6Y9B2D4${i}`,
      type: TYPES[random(TYPES.length)],
      subject: `tool-${random(200)}`,
      time: '2026-03-01T09:30:00Z',
      source: `aep://host/agent/agent-${agent}/session/session-${session}`,
      agent: `agent-${agent}`,
      session: `session-${session}`,
      run: `run-${session}-${random(5)}`,
      seq: i,
      severity: SEVERITIES[random(SEVERITIES.length)],
      acmeregion: `region-${random(50)}`,
      data: { tool: { name: 'bash', call_id: 'c1' }, duration_ms: 12 },
    }),
  );
}

/**
 * Typical filters of dashboards: most name a session, some an agent, a kind of Event or a region.
 */
function mixedFilter(i, sessions) {
  const session = random(sessions);
  switch (i % 8) {
    case 0:
    case 1:
    case 2:
      return { session: `session-${session}` };
    case 3:
      return {
        session: `session-${session}`,
        type: [`${CATEGORIES[random(6)]}.*`, TYPES[random(60)]],
      };
    case 4:
      return {
        agent: `agent-${session % AGENTS}`,
        subject: `tool-${random(200)}`,
        severity: { gte: 'warning' },
      };
    case 5:
      return { run: [`run-${session}-1`, `run-${session}-2`] };
    case 6:
      return {
        acmeregion: `region-${random(50)}`,
        session: [`session-${session}`, `session-${random(sessions)}`],
      };
    default:
      return {
        source: `aep://host/agent/agent-${session % AGENTS}/session/session-${session}`,
        severity: { gte: 'notice' },
      };
  }
}

/** Nanoseconds per call, best of `rounds`, because the machine may be busy. */
function measure(events, run, rounds = 9) {
  let best = Infinity;
  let found = 0;
  for (let round = 0; round < rounds; round += 1) {
    found = 0;
    const start = process.hrtime.bigint();
    for (const event of events) found += run(event);
    best = Math.min(best, Number(process.hrtime.bigint() - start) / events.length);
  }
  return { ns: best, found };
}

function setUp(filters) {
  const compiled = filters.map((filter) => compileFilter(filter));
  const index = new FilterIndex();
  const start = process.hrtime.bigint();
  for (const [i, filter] of compiled.entries()) index.add(filter, i);
  const built = Number(process.hrtime.bigint() - start) / 1e6;
  const scan = (event) => {
    let found = 0;
    for (const filter of compiled) if (filter.matches(event)) found += 1;
    return found;
  };
  return { index, scan, built, byIndex: (event) => index.match(event).length };
}

const rate = (ns) => `${(1e6 / ns).toFixed(ns < 1e4 ? 0 : 1)} k/s`;
const sessions = 2000;
const events = Array.from({ length: size(20_000, 200) }, (_, i) => makeEvent(i, sessions));

say('mixed filters: index against a scan of closures');
for (const count of size([100, 1000, 10_000], [100])) {
  const { scan, byIndex, built } = setUp(
    Array.from({ length: count }, (_, i) => mixedFilter(i, sessions)),
  );
  const few = events.slice(0, Math.max(200, 2e6 / count));
  const scanned = measure(few, scan, 3);
  const check = measure(few, byIndex, 1);
  if (check.found !== scanned.found) {
    throw new Error(`index found ${check.found}, scan ${scanned.found}`);
  }
  const indexed = measure(events, byIndex);
  say(
    `  ${String(count).padStart(6)}: ${(indexed.found / events.length).toFixed(2)} matches per event, scan ${rate(scanned.ns)}, ` +
      `index ${rate(indexed.ns)}, built in ${built.toFixed(1)} ms`,
  );
  row(`match an Event against ${count.toLocaleString('en')} filters`, indexed.ns, { unit: 'ns' });
}

done();
