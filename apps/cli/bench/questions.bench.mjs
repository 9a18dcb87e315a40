// Everyday questions to a history of a million Events: the time of one command each, and its ratio
// to a program that runs one bare SQLite query. Filling the history takes minutes. Name a folder to
// keep it for the next run: node bench/questions.bench.mjs [folder]
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

import { args, median, openBench, size } from '@aepkit/bench-kit';
import { historyFile } from '@aepkit/history/storage/data-folder';
import { openData } from '@aepkit/history/storage/maintenance';
import { startMonitor } from '@aepkit/monitor-plugins/monitor';

const { row, done } = openBench('questions');
const AEP = fileURLToPath(new URL('../bin/aep.js', import.meta.url));
const SESSIONS = size(2000, 2);
const TURNS = 10;
const CALLS = 16;
const ROUNDS = size(3, 1);
/** A Tuesday. Sessions begin an hour apart from there on. */
const START = Date.parse('2026-01-06T00:00:00Z');

/**
 * Yields type and payload of the 50 Events of a turn. The oldest session has the answers, so a
 * search has to go through everything.
 */
function* turnOf(session, turn) {
  const isWanted = session === 0 && turn === TURNS - 1;
  yield [
    'run.started',
    {
      prompt: isWanted
        ? 'Repair the zebra import 迁移'
        : `Please change part ${turn} of feature ${session}, and run the tests`,
    },
  ];
  for (let call = 0; call < CALLS; call += 1) {
    const tool = { name: 'Edit', call_id: `c${turn}-${call}` };
    yield [
      'x.claude-code.run.usage',
      {
        models: [
          {
            model: 'claude-sonnet-4-5',
            requests: 1,
            input: 30_000 + call,
            output: 300,
            cache_read: 28_000,
          },
        ],
      },
    ];
    yield [
      'tool.requested',
      {
        tool,
        args_redacted: {
          file_path: isWanted ? 'src/billing/invoice.ts' : `src/feature-${session}/part-${call}.ts`,
        },
      },
    ];
    yield [
      'tool.completed',
      {
        tool,
        duration_ms: 20 + call,
        result_redacted: `Changed ${call} lines in part ${turn}. The file has no errors.`,
      },
    ];
  }
  yield isWanted
    ? ['run.failed', { reason: 'error', error: { message: 'the model is overloaded' } }]
    : ['run.finished', { summary: 'All tests pass.' }];
}

async function fill(url, data) {
  for (let index = 0; index < SESSIONS; index += 1) {
    const session = `session-${index}`;
    const lines = [];
    for (let turn = 0; turn < TURNS; turn += 1) {
      for (const [type, payload] of turnOf(index, turn)) {
        const seq = lines.length;
        const time = new Date(START + index * 3_600_000 + seq * 5000).toISOString();
        const place = {
          source: `aep://bench/${session}`,
          agent: 'claude-code',
          session,
          run: `r${turn}`,
          seq,
        };
        lines.push(
          JSON.stringify({
            aep: '0.1',
            id: `${time}-${seq}`,
            type,
            time,
            ...place,
            capture: 'redacted',
            data: payload,
          }),
        );
      }
    }
    const response = await fetch(`${url}/events`, {
      method: 'POST',
      headers: { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' },
      body: lines.join('\n'),
    });
    if (response.status !== 202) throw new Error(await response.text());
  }
  const stored = openData(data);
  const lastPrompt = `"part ${TURNS - 1} of feature ${SESSIONS - 1},"`;
  // The search index is filled after the commits. Wait until it has the last turn.
  while ((await stored.search({ text: lastPrompt })).hits.length === 0) await sleep(100);
  stored.close();
}

const data = args[0] ?? mkdtempSync(join(tmpdir(), 'aepkit-bench-'));
const isFilled = existsSync(historyFile(data));
const collector = await startMonitor({ port: 0, data, spool: 'off' });
if (!isFilled) await fill(collector.url, data);

/**
 * Returns the median time of a Node program in milliseconds. Its output must contain the answer.
 */
async function timeOf(words, answer) {
  const times = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    const start = performance.now();
    const { stdout } = await promisify(execFile)(process.execPath, words, {
      env: { ...process.env, AEP_DATA: data, AEP_URL: collector.url, TZ: 'UTC' },
    });
    times.push(performance.now() - start);
    if (!stdout.includes(answer)) throw new Error(`${words.join(' ')} did not print ${answer}`);
  }
  return median(times);
}

const BARE =
  "console.log(new (require('node:sqlite').DatabaseSync)(process.argv[1], { readOnly: true }).prepare(process.argv[2]).all())";
const containing = (word) => `SELECT session FROM events WHERE json LIKE '%${word}%'`;
const QUESTIONS = [
  [
    'which session touched this file',
    'search billing/invoice.ts',
    'invoice',
    containing('billing/invoice.ts'),
  ],
  [
    'why did it fail',
    'show session-0',
    'overloaded',
    "SELECT error FROM turns WHERE sessionId = 1 AND outcome = 'failed'",
  ],
  [
    'what did Tuesday cost',
    'usage --since 2026-01-06 --until 2026-01-07',
    '$',
    `SELECT sum(inputTokens) FROM usages WHERE time < ${START + 86_400_000}`,
  ],
  ['find that prompt', 'search zebra --place prompt', 'zebra', containing('zebra')],
  ['find two characters', 'search 迁移', 'zebra', containing('迁移')],
];
for (const [question, command, answer, sql] of QUESTIONS) {
  const ms = await timeOf([AEP, ...command.split(' ')], answer);
  row(question, ms, { unit: 'ms', atMost: 1000 });
  row(
    `${question}, against a bare query`,
    ms / (await timeOf(['-e', BARE, historyFile(data), sql], '{')),
  );
}
await collector.close();
if (args[0] === undefined) rmSync(data, { recursive: true });
done();
