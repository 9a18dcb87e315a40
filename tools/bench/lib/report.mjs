// Turns the rows of a run into the tables of the performance page.
import { formatValue, median, relativeSpeed } from '@aepkit/bench-kit';

/** A generated block names its kind and its benchmarks: `<!-- comparisons: relays durable -->`. */
const BLOCK = /(<!-- (comparisons|figures|machine):(.*?) -->)([^]*?)(<!-- end -->)/g;

/** The page leaves out these rows, since each says the same as one that it shows. */
const REDUNDANT = new Set([
  'Search by severity',
  'Search by severity, with aep tail',
  'Match an Event against 10,000 filters',
  'QUIC: 100 KB echoed',
  'QUIC: publication, 8 at a time',
  'Socket: push, 64 in flight',
  'Socket: publication, 8 at a time',
  'List sessions, slowest filter and sort order',
  'Load the filter options',
  'Search for a word that 9% of sessions contain',
  'Insights, first request',
  'Insights, 30 days',
  'List the sessions behind a finding',
  'aep hook codex (no monitor) vs. an empty Node program',
  'aep hook gemini-cli (no monitor) vs. an empty Node program',
]);

const splitNames = (text) => text.match(/\S+/g) ?? [];
const round = (value, digits) => value.toLocaleString('en', { maximumSignificantDigits: digits });
const capitalize = (text) => text.replace(/^(?!aep)./, (letter) => letter.toUpperCase());
const isRedundant = ({ row, comparison }) => REDUNDANT.has(comparison?.task ?? capitalize(row));

/** Returns the names of the benchmarks that a page shows, in its order. */
export function listBenchmarks(page) {
  return [...new Set([...page.matchAll(BLOCK)].flatMap((block) => splitNames(block[3])))];
}

/** Returns each row's medians over several runs, with the range of our cost beside a peer's. */
export function combineRuns(runs) {
  return [...Map.groupBy(runs.flat(), ({ row }) => row).values()].map((rows) => {
    const middle = (read) => median(rows.map(read));
    const value = middle((row) => row.value);
    const { comparison, ...row } = rows.toSorted((a, b) => a.value - b.value)[rows.length >> 1];
    if (comparison === undefined) return { ...row, value };
    const costs = rows.map((each) => 1 / relativeSpeed(each.comparison));
    const figures = {
      ours: middle((each) => each.comparison.ours),
      theirs: middle((each) => each.comparison.theirs),
      range: [Math.min(...costs), Math.max(...costs)],
    };
    return { ...row, value, comparison: { ...comparison, ...figures } };
  });
}

/**
 * Returns the page with each generated block filled in from `results`. Partial results only replace
 * the blocks whose benchmarks have all run, and name their machine if it isn't the page's.
 */
export function renderPage(page, results) {
  const hasRun = (name) => results.rows.some(({ bench }) => bench === name);
  const machine = describeMachine(results);
  const pageMachine = [...page.matchAll(BLOCK)].find((block) => block[2] === 'machine')?.[4];
  const note = results.isPartial && pageMachine?.trim() !== machine ? [machine] : [];

  return page.replace(BLOCK, (block, start, kind, names, _old, end) => {
    if (results.isPartial && (kind === 'machine' || !splitNames(names).every(hasRun))) return block;
    const rows = splitNames(names).flatMap((name) =>
      results.rows.filter((row) => row.bench === name && !isRedundant(row)),
    );
    const comparisons = rows.flatMap((row) => row.comparison ?? []);
    const isCompared = (row) => row.comparison ?? comparisons.some(({ task }) => task === row.row);
    const renderers = {
      machine: () => machine,
      comparisons: () => renderComparisons(comparisons),
      figures: () => renderFigures(rows.filter((row) => !isCompared(row))),
    };
    return [start, renderers[kind](), ...note, end].join('\n\n');
  });
}

function describeMachine({ processors, model, system, node }) {
  return `Measured with ${processors} cores (${model}), ${system} and Node.js ${node}.`;
}

/** A row for each task, and a column for each peer. */
function renderComparisons(comparisons) {
  const peers = [...new Set(comparisons.map(({ peer }) => peer))];
  const body = [...Map.groupBy(comparisons, ({ task }) => task)].map(([task, own]) => {
    const cells = peers.map((name) => {
      const found = own.find(({ peer }) => peer === name);
      if (found === undefined) return '';
      const costs = new Set(
        (found.range ?? [1 / relativeSpeed(found)]).map((cost) => round(cost, 2)),
      );
      return `${round(found.theirs, 3)} (${[...costs].join('–')}×)`;
    });
    // The page says once that these are processor times.
    return [task, `${round(own[0].ours, 3)} ${own[0].unit.replace(' of CPU', '')}`, ...cells];
  });
  return renderTable(['Task', 'aepkit', ...peers], body);
}

function renderFigures(rows) {
  const body = rows.map((row) => [capitalize(row.row), formatValue(row)]);
  return renderTable(['Measurement', 'Result'], body);
}

function renderTable(head, body) {
  return [head, head.map(() => '-'), ...body].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
