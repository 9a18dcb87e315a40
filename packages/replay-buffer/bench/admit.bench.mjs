// Compares admit with the least that one could write by hand: a ring and a Set of ids for each
// session, which can't replay by position or limit memory. Both sides parse each Event first.
import { readFileSync } from 'node:fs';

import { inTurns, openBench, size } from '@aepkit/bench-kit';
import { parseEvent } from '@aepkit/envelope';

import { ReplayBuffer } from '../dist/index.js';

const SESSIONS = 8;
const PER_SESSION = 100;
const ROUNDS = size(11, 1);
const SOURCE = readFileSync(new URL('../src/replay-buffer.ts', import.meta.url), 'latin1');

const { compare, done } = openBench('replay-buffer/admit');

function createLines(count, note) {
  return Array.from({ length: count }, (_, index) => {
    const session = `0f4c9d2e-5b1a-4c55-9d0e-3f7f6a1b2c3${index % SESSIONS}`;
    const event = {
      aep: '0.1',
      id: `01J9ZK3V5M${String(index).padStart(16, '0')}`,
      type: 'tool.completed',
      time: '2026-05-04T10:11:12.345Z',
      source: `aep://host/agent/claude-code/session/${session}`,
      agent: 'claude-code',
      session,
      seq: Math.floor(index / SESSIONS),
      data: { tool: { name: 'Bash' }, note },
    };
    return Buffer.from(JSON.stringify(event));
  });
}

function createBuffer() {
  const buffer = new ReplayBuffer({ perSession: PER_SESSION });
  return (wire) => buffer.admit(wire) === 'admitted';
}

function createRings() {
  const rings = new Map();
  return ({ event: { session, id }, json }) => {
    if (!rings.has(session)) rings.set(session, { ids: new Set(), items: [], count: 0 });
    const ring = rings.get(session);
    if (ring.ids.has(id)) return false;
    const at = ring.count++ % PER_SESSION;
    ring.ids.delete(ring.items[at]?.id);
    ring.ids.add(id);
    ring.items[at] = { id, json };
    return true;
  };
}

for (const [task, count, note] of [
  ['Parse and store an Event', size(10_000, 20), 'x'.repeat(330)],
  ['Parse and store, with text', size(2000, 20), `✓ ${SOURCE.slice(0, 3500)}`],
]) {
  const lines = createLines(count, note);
  const sides = [createBuffer, createRings].map((create) => () => {
    const admit = create();
    for (const line of lines) if (!admit(parseEvent(line))) throw new Error(`${task}: refused`);
  });
  await inTurns(size(3, 0), count, sides);
  const [ours, rings] = (await inTurns(ROUNDS, count, sides)).map(({ cpu }) => cpu / 1000);
  compare(task, { unit: 'µs of CPU', ours, peers: { 'a ring and a Set': rings } });
}
done();
