// The processor time that `aep tail` takes to print long Events as text, against passing on their
// JSON. The output is a pipe, so each line is formatted and escaped, but not shortened.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { median, openBench, size } from '@aepkit/bench-kit';

import { eventText } from './lib/events.mjs';
import { AEP, createHome, runTimed } from './lib/program.mjs';

const EVENTS = size(20_000, 10);
const ROUNDS = size(3, 1);
const TEXTS = [
  { name: 'ASCII', phrase: 'all tests passed ', atMost: 2 },
  { name: 'accents and emoji', phrase: '✓ tous les tests ont réussi 🎉 ', atMost: 4 },
  { name: 'Japanese', phrase: 'すべてのテストに合格しました。', atMost: 4 },
];

const bench = openBench('tail');
const home = createHome();
const log = join(home, 'events.jsonl');

async function measure(...flags) {
  const command = [process.execPath, AEP, 'tail', log, '--no-follow', ...flags];
  const { stdout, cpu } = await runTimed(command, { HOME: home });
  if (stdout.split('\n').length !== EVENTS + 1) throw new Error('aep tail has lost Events');
  return cpu;
}

for (const { name, phrase, atMost } of TEXTS) {
  const result = phrase.repeat(1000 / phrase.length);
  const lines = Array.from({ length: EVENTS }, (_, seq) => eventText(seq, { bytes: 0, result }));
  writeFileSync(log, `${lines.join('\n')}\n`);
  const [asText, asJson] = [[], []];
  for (let round = 0; round < ROUNDS; round += 1) {
    asText.push(await measure());
    asJson.push(await measure('--json'));
  }
  const [text, json] = [asText, asJson].map(median);
  bench.row(`CPU time to print ${name} as text, against JSON`, text / json, {
    atMost,
    note: `${text.toFixed(1)} s and ${json.toFixed(1)} s`,
  });
}
bench.done();
