// Compares redaction with secretlint: speed and false matches. Checks nothing.
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

import { inTurns, openBench, size } from '@aepkit/bench-kit';
import { createRedactor } from '@aepkit/redaction';
import { lintSource } from '@secretlint/core';
import { creator } from '@secretlint/secretlint-rule-preset-recommend';

import { createExcerpts } from './lib/transcripts.mjs';

// secretlint's profiler is on by default, and would take much of the time of a short call.
const profiler = createRequire(import.meta.resolve('@secretlint/core'))('@secretlint/profiler');
profiler.secretLintProfiler.setEnabled(false);

const { say, row, compare, done } = openBench('redaction');

const CLEAN = [
  '2026-11-30T12:30:00.123Z info request 7d3f0f0e-1b1a-4a3c-9a57-6f3d7b8f1c2e done in 12 ms ✓\n',
  'export function parse(input: string): Result { return reader.read(input, { strict: true }); }\n',
  'The collector keeps what it was given, and lowers it for each consumer to the ceiling that was agreed on.\n',
  '{"id":"a1","kind":"span","name":"build","attributes":{"files":12,"cached":true},"parent":null}\n',
  'commit a94a8fe5ccb19ba61c4c0873d391e987982fbbd3 Fix the order of late events (#1234)\n',
];
/** Assembled at run time, so that secret scanners do not report this file. */
const SECRETS = [
  ['Authorization: Bearer ', 'q7Gw2ZtK9vXb4LmR1sYc8PnH\n'],
  ['export DB_PASS', 'WORD="hunter2 x"\n'],
  ['use gh', 'p_q7Gw2ZtK9vXb4LmR1sYc8PnH5dJf3AeU6iVo here\n'],
  ['mail bob@', 'example.com\n'],
].map((parts) => parts.join(''));

function generate(length, withSecrets) {
  let result = '';
  for (let at = 0; result.length < length; at += 1) {
    result +=
      CLEAN[at % CLEAN.length] +
      (withSecrets && at % 10 === 9 ? SECRETS[((at / 10) % SECRETS.length) | 0] : '');
  }
  return result;
}

/**
 * Returns excerpts of our sources with the sizes of real tool calls and messages. In public Claude
 * Code sessions, their median was 126 bytes and their mean about 1 KB.
 */
function generateValues(count) {
  const excerpt = createExcerpts(2000, size('packages', 'docs'));
  return Array.from({ length: count }, (_, index) => {
    const quantile = (index + 0.5) / count;
    const length = Math.min(30_000, 126 * (quantile / (1 - quantile)) ** 1.25);
    const excerpts = Array.from({ length: Math.ceil(length / 2000) }, excerpt);
    return excerpts.join('\n').slice(0, Math.ceil(length));
  });
}

/** Returns the top-level modules of Python's standard library, which has no secrets. */
function readPythonLibrary() {
  const script = 'import sysconfig; print(sysconfig.get_path("stdlib"))';
  const { status, stdout } = spawnSync('python3', ['-c', script], { encoding: 'utf8' });
  if (status !== 0) return [];
  const folder = stdout.trim();
  return readdirSync(folder)
    .filter((name) => name.endsWith('.py'))
    .slice(0, size(Infinity, 3))
    .map((name) => readFileSync(join(folder, name), 'utf8'));
}

const redactor = createRedactor();
const config = {
  rules: [{ id: '@secretlint/secretlint-rule-preset-recommend', rule: creator, options: {} }],
};

const findOurs = (text) => redactor.find(text).filter(({ kind }) => kind === 'secret');

async function findTheirs(content) {
  const { messages } = await lintSource({
    source: { content, filePath: 'a.txt', ext: '.txt', contentType: 'text' },
    options: { config, noPhysicFilePath: true },
  });
  return messages.map(({ range: [start, end] }) => ({ start, end }));
}

async function compareSpeed(name, texts, atLeast) {
  let calls = 0;
  const overAll = (run) => async () => {
    for (const text of texts) {
      // No text may repeat, so that no side can answer from a cache.
      calls += 1;
      await run(`${text}\n${calls}`);
    }
  };
  const sides = [overAll(redactor.text), overAll(findTheirs)];
  // One round is too short for V8 to optimize either side, and its compiling would be counted.
  await inTurns(size(8, 1), 1, sides);
  const times = await inTurns(size(7, 1), texts.join('').length, sides);
  const [ours, theirs] = times.map(({ cpu }) => 1000 / cpu);
  compare(`Redact ${name}`, { unit: 'MB/s', ours, peers: { secretlint: theirs }, atLeast });
}

/** What AEP-0003 §9.4a removes from any text. */
const REQUIRED =
  /(?:password|passwd|secret|api[_-]?key|token)\s*[=:]\s*\S+|Bearer \S+|-----BEGIN .+/gi;

/** Whether a finding overlaps a part of the text that begins at `index`. */
const overlaps = ({ start, end }, part, index) => start < index + part.length && end > index;

async function compareFalseMatches(name, texts) {
  const count = { required: 0, optional: 0, theirs: 0 };
  for (const text of texts) {
    const required = [...text.matchAll(REQUIRED)];
    for (const finding of findOurs(text)) {
      const isRequired = required.some((match) => overlaps(finding, match[0], match.index));
      count[isRequired ? 'required' : 'optional'] += 1;
    }
    count.theirs += (await findTheirs(text)).length;
  }
  row(`redaction, false matches in ${name}, beyond the required ones`, count.optional, {
    unit: 'matches',
    atMost: 10,
    note: `required: ${count.required}; secretlint: ${count.theirs}`,
  });
}

const repeat = (text) => Array.from({ length: size(10, 1) }, () => text);
const length = size(100_000, 2000);
await compareSpeed('values of realistic size', generateValues(size(2000, 10)), 0.5);
await compareSpeed('100 KB of text', repeat(generate(length, false)));
await compareSpeed('100 KB of text with secrets', repeat(generate(length, true)));
await compareSpeed('hostile text', repeat('password=('.repeat(length / 50)));

const python = readPythonLibrary();
if (python.length === 0) {
  say("python3 isn't installed, so the rows for its standard library are left out");
} else {
  await compareSpeed("Python's standard library", python);
  await compareFalseMatches("Python's standard library", python);
}

done();
