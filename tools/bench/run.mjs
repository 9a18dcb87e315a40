// Runs all benchmarks, or those whose name contains an argument, and prints a table at the end.
//
//   npm run bench -- [NAME…] [--json FILE] [--smoke] [--list]
//   npm run bench -- --docs
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus, loadavg, type } from 'node:os';
import { basename, join, relative, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';

import { formatTarget, formatValue } from '@aepkit/bench-kit';
import { format, resolveConfig } from 'prettier';

import { listBenchmarks, renderChart, renderPage } from './lib/report.mjs';

const ROOT = resolve(import.meta.dirname, '../..');
const PAGE = join(ROOT, 'docs/reference/performance.md');
const CHART = join(ROOT, 'docs/images/performance.svg');
const PATTERNS = [
  'tools/bench/*.bench.mjs',
  '{apps,packages,packages/monitor}/*/bench/*.bench.mjs',
];

const { values: options, positionals: words } = parseArgs({
  args: process.argv.slice(2).filter((arg) => arg !== '--'),
  allowPositionals: true,
  options: {
    docs: { type: 'boolean', default: false },
    json: { type: 'string', default: join(import.meta.dirname, 'results.json') },
    list: { type: 'boolean', default: false },
    smoke: { type: 'boolean', default: false },
  },
});

/**
 * Describes a benchmark. Its name is `hub/fanout` for `packages/hub/bench/fanout.bench.mjs`, and
 * `ingest` for `tools/bench/ingest.bench.mjs`.
 */
function describeBenchmark(path) {
  const file = join(ROOT, path);
  const folder = join(file, '../..');
  const own = basename(file, '.bench.mjs');
  const name = path.startsWith('tools') ? own : `${basename(folder)}/${own}`;
  // Only benchmarks that use bench-kit have rows and tiny sizes. The others only print text.
  const hasRows = readFileSync(file, 'utf8').includes('@aepkit/bench-kit');
  return { file, folder, name, hasRows };
}

function isWanted({ name, hasRows }) {
  if (options.smoke && !hasRows) return false;
  return words.length === 0 || words.some((word) => name.includes(word));
}

const running = new Set();
// A signal reaches only this process, unless it comes from a terminal.
process.once('SIGTERM', () => {
  for (const child of running) child.kill();
  process.kill(process.pid, 'SIGTERM');
});

/** Runs one benchmark, and passes its text on. Returns its rows, or `undefined` if it fails. */
async function run({ file, folder, name, hasRows }) {
  process.stderr.write(`\n── ${name} (load ${loadavg()[0].toFixed(1)})\n`);
  const args = ['--expose-gc', '--no-warnings', file, '--json'];
  if (options.smoke) args.push('--smoke');

  const child = spawn(process.execPath, args, {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  running.add(child);
  const [output] = await Promise.all([text(child.stdout), once(child, 'close')]);
  running.delete(child);
  if (child.exitCode !== 0) return undefined;
  if (hasRows) return JSON.parse(output).rows.map((row) => ({ ...row, bench: name }));

  process.stderr.write(output);
  return [];
}

async function runAll(benchmarks) {
  const results = new Map();
  const queue = benchmarks.values();
  const work = async () => {
    for (const benchmark of queue) results.set(benchmark, await run(benchmark));
  };
  // Measure one at a time. In a smoke run the results do not matter, so run two.
  await Promise.all(options.smoke ? [work(), work()] : [work()]);

  return {
    failed: benchmarks.filter((each) => results.get(each) === undefined).map(({ name }) => name),
    rows: benchmarks.flatMap((each) => results.get(each) ?? []),
  };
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
    if (found === undefined) throw new Error(`${PAGE} names an unknown benchmark: ${wanted}`);
    return found;
  });
}

async function writeDocs(results) {
  const page = renderPage(readFileSync(PAGE, 'utf8'), results);
  writeFileSync(PAGE, await format(page, { ...(await resolveConfig(PAGE)), filepath: PAGE }));
  writeFileSync(CHART, renderChart(results.rows));
}

if (options.docs && (options.smoke || words.length > 0)) {
  console.error('--docs needs one complete run, so it takes no names and no --smoke');
  process.exit(2);
}

const all = globSync(PATTERNS, { cwd: ROOT }).sort().map(describeBenchmark);
const wanted = options.docs ? findDocumented(all) : all.filter(isWanted);
if (wanted.length === 0) {
  console.error(`no benchmark is named like ${words.join(', ')}; there are:`);
  for (const { name } of all) console.error(`  ${name}`);
  process.exit(2);
}
if (options.list) {
  for (const { name } of wanted) console.log(name);
  process.exit(0);
}

const started = new Date().toISOString();
const { failed, rows } = await runAll(wanted);
printTable(rows);
printSummary(rows);

const machine = {
  node: process.version,
  system: type(),
  processors: cpus().length,
  model: cpus()[0]?.model,
};
const results = { started, ...machine, smoke: options.smoke, failed, rows };
writeFileSync(options.json, `${JSON.stringify(results, null, 2)}\n`);
console.log(`written to ${relative(process.cwd(), options.json)}`);

if (failed.length > 0) {
  console.error(`failed: ${failed.join(', ')}`);
  process.exit(1);
}
if (options.docs) await writeDocs(results);
