// Runs all benchmarks, or those whose name contains an argument, and prints a table at the end.
//
//   npm run bench -- [NAME…] [--runs N] [--json FILE] [--smoke] [--list]
//   npm run bench -- --docs            runs what the performance page shows thrice, and rewrites it
//   npm run bench -- --docs NAME…      repeats only these, and keeps the other results
//   npm run bench -- --render          rewrites the page from the saved results
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus, loadavg, type } from 'node:os';
import { basename, join, relative, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';

import { formatTarget, formatValue } from '@aepkit/bench-kit';
import { hasNats } from '@aepkit/testkit/nats';
import { hasPostgres } from '@aepkit/testkit/postgres';
import { format, resolveConfig } from 'prettier';

import { hasJq, hasOtelcol } from './lib/collectors.mjs';
import { hasNchan } from './lib/relays.mjs';
import { combineRuns, listBenchmarks, renderPage } from './lib/report.mjs';
import PEERS from './peers/package.json' with { type: 'json' };

const ROOT = resolve(import.meta.dirname, '../..');
const PAGE = join(ROOT, 'docs/reference/performance.md');
const PATTERNS = [
  'tools/bench/*.bench.mjs',
  '{apps,packages,packages/monitor}/*/bench/*.bench.mjs',
];
/** A benchmark that takes longer for the page counts as failed, so that the others still run. */
const DOCS_TIMEOUT_MS = 420_000;

const { values: options, positionals: words } = parseArgs({
  args: process.argv.slice(2).filter((arg) => arg !== '--'),
  allowPositionals: true,
  options: {
    docs: { type: 'boolean', default: false },
    json: { type: 'string' },
    list: { type: 'boolean', default: false },
    render: { type: 'boolean', default: false },
    runs: { type: 'string' },
    smoke: { type: 'boolean', default: false },
  },
});
// The page's results have their own file, so that no other run overwrites them.
const isForPage = (options.docs && !options.smoke) || options.render;
const runs = Number(options.runs ?? (isForPage ? 3 : 1));
if (!Number.isInteger(runs) || runs < 1) {
  console.error('--runs takes a whole number of at least 1');
  process.exit(2);
}
const resultsFile =
  options.json ?? join(import.meta.dirname, isForPage ? 'results-docs.json' : 'results.json');

/**
 * Describes a benchmark. Its name is `weida/quic` for `packages/weida/bench/quic.bench.mjs`, and
 * `relays` for `tools/bench/relays.bench.mjs`.
 */
function describeBenchmark(path) {
  const file = join(ROOT, path);
  const folder = join(file, '../..');
  const own = basename(file, '.bench.mjs');
  const name = path.startsWith('tools') ? own : `${basename(folder)}/${own}`;
  return { file, folder, name };
}

function isWanted({ name }) {
  return words.length === 0 || words.some((word) => name.includes(word));
}

const running = new Set();
// A signal reaches only this process, unless it comes from a terminal.
process.once('SIGTERM', () => {
  for (const child of running) child.kill();
  process.kill(process.pid, 'SIGTERM');
});

/** Runs one benchmark, and passes its text on. Returns its rows, or `undefined` if it fails. */
async function run({ file, folder, name }) {
  process.stderr.write(`\n── ${name} (load ${loadavg()[0].toFixed(1)})\n`);
  const args = ['--expose-gc', '--no-warnings', file, '--json'];
  if (options.smoke) args.push('--smoke');

  const child = spawn(process.execPath, args, {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: options.docs ? DOCS_TIMEOUT_MS : undefined,
  });
  const start = performance.now();
  running.add(child);
  const [output] = await Promise.all([text(child.stdout), once(child, 'close')]);
  running.delete(child);
  process.stderr.write(`${name} took ${Math.round((performance.now() - start) / 1000)} s\n`);
  if (child.exitCode !== 0) return undefined;
  return JSON.parse(output).rows.map((row) => ({ ...row, bench: name }));
}

/** Each run has new processes, whose times differ by more than the rounds within one do. */
async function repeat(benchmark) {
  const results = [];
  while (results.length < runs) {
    const rows = await run(benchmark);
    if (rows === undefined) return undefined;
    results.push(rows);
  }
  return runs === 1 ? results[0] : combineRuns(results);
}

/** Replaces the benchmarks' rows in `results`, which are saved after each one. */
async function runAll(benchmarks, results) {
  const queue = benchmarks.values();
  const work = async () => {
    for (const benchmark of queue) {
      const rows = await repeat(benchmark).catch((error) => console.error(error));
      if (rows !== undefined) {
        results.failed = results.failed.filter((name) => name !== benchmark.name);
      }
      results.rows = results.rows
        .filter(({ bench }) => bench !== benchmark.name)
        .concat(rows ?? []);
      writeFileSync(resultsFile, `${JSON.stringify(results, null, 2)}\n`);
    }
  };
  // One that hasn't run yet counts as failed, in case this process is interrupted.
  results.failed = [...new Set([...results.failed, ...benchmarks.map(({ name }) => name)])];
  // Measure one at a time. In a smoke run the results do not matter, so run two.
  await Promise.all(options.smoke ? [work(), work()] : [work()]);
}

function formatMet({ met }) {
  if (met === undefined) return '';
  return met ? 'yes' : 'NO';
}

function printTable(rows) {
  const head = ['bench', 'row', 'figure', 'target', 'met', 'load'];
  const body = rows.map((row) => [
    row.bench,
    row.row,
    formatValue(row),
    formatTarget(row),
    formatMet(row),
    row.load.toFixed(1),
  ]);
  const widths = head.map((_, column) =>
    Math.max(...[head, ...body].map((cells) => cells[column].length)),
  );
  const rule = widths.map((width) => '─'.repeat(width));
  const pad = (cell, column) =>
    head[column] === 'figure' ? cell.padStart(widths[column]) : cell.padEnd(widths[column]);

  console.log();
  for (const cells of [head, rule, ...body]) console.log(cells.map(pad).join('  ').trimEnd());
}

function printSummary(rows) {
  const targets = rows.filter(({ met }) => met !== undefined);
  const parts = [
    `${rows.length} rows`,
    `${targets.filter(({ met }) => met).length} of ${targets.length} targets met`,
    `${cpus().length} processors`,
    `load ${loadavg()[0].toFixed(1)}`,
  ];
  const warning = options.smoke ? '; a smoke run, its figures say nothing' : '';
  console.log(`\n${parts.join(', ')}${warning}`);
}

function findDocumented(benchmarks) {
  return listBenchmarks(readFileSync(PAGE, 'utf8')).map((wanted) => {
    const found = benchmarks.find(({ name }) => name === wanted);
    if (found === undefined) throw new Error(`the page names an unknown benchmark: ${wanted}`);
    return found;
  });
}

/** Returns how to get what's missing. Without it, the page would silently lose rows. */
function listMissingPeers(benchmarks) {
  const has = (path) => existsSync(join(ROOT, path));
  const steps = [
    [
      'npm --prefix tools/bench/peers install',
      Object.keys(PEERS.dependencies).every((name) =>
        has(`tools/bench/peers/node_modules/${name}`),
      ),
      /durable|relays|import|emitter|weida-codec|attr-match|sse|http-client/,
    ],
    [
      'npm --prefix packages/weida/bench/peers install',
      has('packages/weida/bench/peers/node_modules'),
      /weida\//,
    ],
    ['npm run build:quic', has('packages/quic/wasm/quinn.wasm'), /weida\//],
    ['install cargo', spawnSync('cargo', ['--version']).status === 0, /rust/],
    ['install nats-server', hasNats, /durable|weida\//],
    ['install PostgreSQL', hasPostgres, /durable/],
    ['install nginx and libnginx-mod-nchan', hasNchan, /relays/],
    ['install jq', hasJq, /collector/],
    ['set OTELCOL to the path of an OpenTelemetry Collector', hasOtelcol, /collector/],
  ];
  return steps
    .filter(([, isDone, neededBy]) => !isDone && benchmarks.some(({ name }) => neededBy.test(name)))
    .map(([step]) => step);
}

async function writeDocs(results) {
  const page = renderPage(readFileSync(PAGE, 'utf8'), results);
  writeFileSync(PAGE, await format(page, { ...(await resolveConfig(PAGE)), filepath: PAGE }));
  console.log(`check the first table of ${relative(process.cwd(), PAGE)}, which isn't generated`);
}

function readResults() {
  if (existsSync(resultsFile)) return JSON.parse(readFileSync(resultsFile, 'utf8'));
  console.error('there are no saved results yet. Run npm run bench -- --docs');
  process.exit(2);
}

function createResults() {
  return {
    started: new Date().toISOString(),
    node: process.version,
    system: type(),
    processors: cpus().length,
    model: cpus()[0]?.model,
    smoke: options.smoke,
    isPartial: words.length > 0,
    failed: [],
    rows: [],
  };
}

if (options.render) {
  await writeDocs(readResults());
  process.exit(0);
}

const all = globSync(PATTERNS, { cwd: ROOT }).sort().map(describeBenchmark);
const wanted = (options.docs ? findDocumented(all) : all).filter(isWanted);
if (wanted.length === 0) {
  console.error(`no benchmark is named like ${words.join(', ')}; there are:`);
  for (const { name } of all) console.error(`  ${name}`);
  process.exit(2);
}
if (options.list) {
  for (const { name } of wanted) console.log(name);
  process.exit(0);
}
const missing = isForPage ? listMissingPeers(wanted) : [];
if (missing.length > 0) {
  console.error(['the page compares with all peers. First:', ...missing].join('\n  '));
  process.exit(2);
}

// Only an unfinished run is continued. A finished one would put its old results back on the page.
const saved = options.docs && words.length > 0 && existsSync(resultsFile) && readResults();
const results = saved && saved.failed.length > 0 ? saved : createResults();
await runAll(wanted, results);
printTable(results.rows);
printSummary(results.rows);
console.log(`written to ${relative(process.cwd(), resultsFile)}`);

if (results.failed.length > 0) {
  const names = results.failed.join(' ');
  console.error(`failed: ${names}`);
  if (isForPage) console.error(`to complete the page, run: npm run bench -- --docs ${names}`);
  process.exit(1);
}
if (isForPage) await writeDocs(results);
