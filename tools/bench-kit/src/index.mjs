// Shared by all benchmarks: options, rows, and the load during the measurement.
//
//   node some.bench.mjs            prints text for people
//   node some.bench.mjs --json     prints one JSON object, and the text on standard error
//   node some.bench.mjs --smoke    tiny sizes: whether it runs, and nothing about speed
import { createRequire } from 'node:module';
import { loadavg } from 'node:os';

/** `true` if tiny sizes are used, so the results have no meaning. */
export const smoke = process.argv.includes('--smoke');
const json = process.argv.includes('--json');

/** Arguments without `--smoke` and `--json`. */
export const args = process.argv.slice(2).filter((arg) => arg !== '--smoke' && arg !== '--json');

/** Returns `full`, or `tiny` in a smoke run. */
export const size = (full, tiny) => (smoke ? tiny : full);

/** Loads a library from `tools/bench/peers`, or returns `undefined` if it isn't installed. */
export function findPeer(name) {
  try {
    return createRequire(new URL('../../bench/peers/', import.meta.url))(name);
  } catch (error) {
    if (error.code === 'MODULE_NOT_FOUND') return undefined;
    throw error;
  }
}

/** Starts a benchmark's report. Call `done` at the end, which prints the rows under `--json`. */
export function openBench(name) {
  const rows = [];
  const say = (text) => (json ? process.stderr : process.stdout).write(`${text}\n`);

  /** Records a figure, by default a ratio. `atLeast` or `atMost` is its target. */
  function row(title, measured, { unit = '×', ...details } = {}) {
    // With tiny sizes, the clock may measure no time at all.
    if (!smoke && !Number.isFinite(measured)) throw new Error(`${title}: no figure`);
    const value = Number.isFinite(measured) ? measured : 0;
    rows.push({
      bench: name,
      row: title,
      value: Number(value.toPrecision(4)),
      unit,
      ...details,
      met: meetsTarget(value, details),
      load: Number(loadavg()[0].toFixed(1)),
    });
    say(formatRow(rows.at(-1)));
  }

  /**
   * Records our speed relative to each of `peers`, which maps names to results in `unit`. `targets`
   * maps some of the names to the lowest speed that we accept. Without peers, it records ours.
   */
  function compare(task, { unit, ours, peers, targets, ...details }) {
    if (Object.keys(peers).length === 0) row(task, ours, { unit, ...details });
    for (const [peer, theirs] of Object.entries(peers)) {
      const comparison = { task, peer, unit, ours, theirs };
      const all = { atLeast: targets?.[peer], ...details, comparison };
      row(`${task}: speed against ${peer}`, relativeSpeed(comparison), all);
    }
  }

  /**
   * Records what a task costs us in `unit`, and that cost as a multiple of each of `peers`. `goals`
   * maps some of their names to the highest multiple that we accept.
   */
  function cost(task, { unit, ours, peers = {}, goals, ...details }) {
    row(task, ours, { unit, ...details });
    for (const [peer, theirs] of Object.entries(peers)) {
      row(`${task}, against ${peer}`, ours / theirs, {
        atMost: goals?.[peer],
        note: formatValue({ value: theirs, unit }),
        comparison: { task, peer, unit, ours, theirs },
      });
    }
  }

  function done() {
    if (json) console.log(JSON.stringify({ bench: name, node: process.version, smoke, rows }));
  }

  return { say, row, compare, cost, done };
}

/** Above 1 if we're faster. A unit that ends in `/s` is a rate, and any other is a time. */
export function relativeSpeed({ unit, ours, theirs }) {
  return unit.endsWith('/s') ? ours / theirs : theirs / ours;
}

/** Returns whether a value meets its target, or `undefined` without a target. */
function meetsTarget(value, { atLeast, atMost }) {
  if (atLeast !== undefined) return value >= atLeast;
  return atMost === undefined ? undefined : value <= atMost;
}

function formatRow(row) {
  let line = `${row.row}: ${formatValue(row)}`;
  if (row.met !== undefined) line += `, target ${formatTarget(row)}: ${row.met ? 'met' : 'missed'}`;
  if (row.note !== undefined) line += ` (${row.note})`;
  return line;
}

/** Returns the value of a row with its unit. */
export function formatValue({ value, unit }) {
  if (unit === '×') return `${value.toFixed(2)}×`;
  const isWhole = value >= 100 || Number.isInteger(value);
  return `${isWhole ? Math.round(value).toLocaleString('en') : value.toFixed(2)} ${unit}`;
}

/** Returns the target of a row, or an empty string without a target. */
export function formatTarget({ atLeast, atMost }) {
  if (atLeast !== undefined) return `≥ ${atLeast}`;
  return atMost === undefined ? '' : `≤ ${atMost}`;
}

/** Returns the middle value, or the higher of the two in the middle. */
export const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];

/** Returns the processor time of all threads of this process since `from`, in microseconds. */
export function cpuSince(from) {
  const { user, system } = process.cpuUsage(from);
  return user + system;
}

/**
 * Runs the functions alternately in many short rounds. Returns the median wall time and processor
 * time per item of each, in nanoseconds. Other load on the machine affects all functions alike, and
 * the median ignores short peaks.
 */
export async function inTurns(rounds, count, sides) {
  const wall = sides.map(() => []);
  const cpu = sides.map(() => []);
  for (let round = -1; round < rounds; round += 1) {
    for (const [at, run] of sides.entries()) {
      const from = process.cpuUsage();
      const start = performance.now();
      const made = run();
      if (made instanceof Promise) await made;
      const ms = performance.now() - start;
      // The first round is a warm-up.
      if (round < 0) continue;
      wall[at].push((ms * 1e6) / count);
      cpu[at].push((cpuSince(from) * 1e3) / count);
    }
  }
  return sides.map((_, at) => ({ wall: median(wall[at]), cpu: median(cpu[at]) }));
}
