// Compares the JSONL reader with split2, which parses each line but validates nothing.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';

import { inTurns, openBench, size } from '@aepkit/bench-kit';
import split2 from 'split2';

import { JsonlReader, readJsonl } from '../dist/reader.js';

const { say, compare, done } = openBench('jsonl-reader');

const ROUNDS = size(11, 1);
const CHUNK = 65_536;
/** The text is source code, as if a tool had read a file. */
const SOURCE = readFileSync(new URL('../src/jsonl-reader.ts', import.meta.url), 'latin1');

function chunks(note, count) {
  const lines = Array.from({ length: count }, (_, seq) => {
    const event = {
      aep: '0.1',
      id: `01J9ZK3V5M${String(seq).padStart(16, '0')}`,
      type: 'tool.completed',
      time: '2026-05-04T10:11:12.345Z',
      // The validator remembers the last source, so it has to vary.
      source: `aep://host${seq % 8}/agent/claude/session/s`,
      agent: 'claude',
      session: 's',
      run: 'run-1',
      step: 'step-12',
      seq,
      severity: 'info',
      capture: 'metadata',
      data: { tool: { name: 'Bash' }, note },
    };
    event.data.note += 'x'.repeat(Math.max(0, 650 - Buffer.byteLength(JSON.stringify(event))));
    return `${JSON.stringify(event)}\n`;
  });
  const bytes = Buffer.from(lines.join(''));
  return Array.from({ length: Math.ceil(bytes.length / CHUNK) }, (_, i) =>
    bytes.subarray(i * CHUNK, (i + 1) * CHUNK),
  );
}

const ways = {
  // A listener is faster than `for await`.
  split2: async (input) => {
    let events = 0;
    const lines = Readable.from(input).pipe(split2(JSON.parse));
    lines.on('data', () => {
      events += 1;
    });
    await once(lines, 'end');
    return events;
  },
  'JsonlReader.push': async (input) => {
    const reader = new JsonlReader();
    let events = 0;
    for (const chunk of input) {
      for (const item of reader.push(chunk)) if (item.type === 'event') events += 1;
    }
    return events;
  },
  readJsonl: async (input) => {
    let events = 0;
    for await (const item of readJsonl(Readable.from(input))) {
      if (item.type === 'event') events += 1;
    }
    return events;
  },
};

for (const [name, note, count] of [
  ['ASCII', '', size(20_000, 200)],
  ['non-ASCII', '…', size(20_000, 200)],
  ['with text', `✓ ${SOURCE.slice(0, 3500)}`, size(3000, 20)],
]) {
  const input = chunks(note, count);
  const sides = Object.entries(ways).map(([way, run]) => async () => {
    const events = await run(input);
    if (events !== count) throw new Error(`${way}: ${events}`);
  });
  const times = await inTurns(ROUNDS, count, sides);
  const [split, push, ours] = times.map(({ cpu }) => cpu);
  say(`JsonlReader.push, ${name}: ${Math.round(push)} ns`);
  compare(`Read a JSON line, ${name}`, {
    unit: 'ns',
    ours,
    peers: { split2: split },
  });
}
done();
