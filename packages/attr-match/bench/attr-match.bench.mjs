// Compares matching an Event with sift, if it's installed in tools/bench/peers. sift has no index,
// so it tests each filter.
import { findPeer, inTurns, openBench, size } from '@aepkit/bench-kit';

import { compileFilter, FilterIndex } from '../dist/index.js';

const { compare, done } = openBench('attr-match');
const sift = findPeer('sift')?.default;

const ROUNDS = size(9, 1);
const AGENTS = 20;
const RANKED_SEVERITIES = ['debug', 'info', 'notice', 'warning', 'error', 'critical'];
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

/** Returns the same filter as a MongoDB query. */
function toQuery({ type, severity, ...others }) {
  const query = Object.fromEntries(
    Object.entries(others).map(([name, value]) => [
      name,
      Array.isArray(value) ? { $in: value } : value,
    ]),
  );
  if (type !== undefined) {
    const patterns = type.map((each) => each.replace('.', '\\.').replace('*', '.+'));
    query.type = new RegExp(`^(?:${patterns.join('|')})$`);
  }
  if (severity !== undefined) {
    query.severity = { $in: RANKED_SEVERITIES.slice(RANKED_SEVERITIES.indexOf(severity.gte)) };
  }
  return query;
}

// Each side returns a function that counts an Event's matches.

function aepkit(filters) {
  const compiled = filters.map((filter) => compileFilter(filter));
  if (compiled.length === 1) return (event) => (compiled[0].matches(event) ? 1 : 0);
  const index = new FilterIndex();
  for (const [at, filter] of compiled.entries()) index.add(filter, at);
  return (event) => index.match(event).length;
}

function withSift(filters) {
  const tests = filters.map((filter) => sift(toQuery(filter)));
  return (event) => {
    let found = 0;
    for (const test of tests) if (test(event)) found += 1;
    return found;
  };
}

const SESSIONS = 2000;
const events = Array.from({ length: size(20_000, 200) }, (_, i) => makeEvent(i, SESSIONS));
const createFilters = (length) => Array.from({ length }, (_, i) => mixedFilter(i, SESSIONS));

for (const [name, filters] of Object.entries({
  'one filter': [{ type: ['tool.*', 'run.kind1'], severity: { gte: 'notice' } }],
  '1,000 filters': createFilters(size(1000, 10)),
  '10,000 filters': createFilters(size(10_000, 20)),
})) {
  // sift would take minutes for all of the Events.
  const few = events.slice(0, Math.ceil(200_000 / filters.length));
  const count = (match, inputs) => inputs.reduce((found, event) => found + match(event), 0);
  const match = aepkit(filters);
  const peer = sift && withSift(filters);
  if (peer && count(peer, few) !== count(match, few)) throw new Error(`${name}: sift differs`);

  const sides = [() => count(match, events), ...(peer ? [() => count(peer, few)] : [])];
  await inTurns(size(3, 0), 1, sides);
  const [ours, theirs] = await inTurns(ROUNDS, 1, sides);
  compare(`Match an Event against ${name}`, {
    unit: 'ns',
    ours: ours.cpu / events.length,
    peers: peer ? { sift: theirs.cpu / few.length } : {},
  });
}
done();
