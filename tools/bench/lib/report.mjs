// Turns the rows of one run into the chart and the tables of the performance page and results.md.
import { formatValue, relativeSpeed } from '@aepkit/bench-kit';

import { pickJobs } from './jobs.mjs';

/** A generated block names its kind and its benchmarks: `<!-- comparisons: relays durable -->`. */
const BLOCK = /(<!-- (jobs|comparisons|costs|figures|machine):(.*?) -->)[^]*?(<!-- end -->)/g;

/** A table's row: the task, our result and its unit, the peer, and its result. */
const COMPARISON = /^\| ([^|]+?) +\| ([\d,.]+) ([^|]+?) +\| ([^|]+?) +\| ([\d,.]+) +\|/gm;

/** Separate runs of the same code differ by about this factor. */
const NOISE = 1.3;

const CHART_WIDTH = 660;
const ROW_HEIGHT = 21;
const HEADER_HEIGHT = 38;
const PEER_COLUMN_X = 218;
const AXIS_X = 530;
const LONGEST_BAR = 140;
const CHART_STYLE = `
  text { font: 12px system-ui, sans-serif; fill: #1f2328; dominant-baseline: central }
  .muted { fill: #59636e }
  .faster { fill: #0969da }
  .tie { fill: #8c959f }
  .slower { fill: #bc4c00 }
  line { stroke: #d1d9e0 }`;

const splitNames = (text) => text.match(/\S+/g) ?? [];
const round = (value, digits) => value.toLocaleString('en', { maximumSignificantDigits: digits });
const toFactor = (speed) => Math.max(speed, 1 / speed);
const formatFactor = (speed) => `${round(toFactor(speed), 2)}×`;
const isTie = (speed) => toFactor(speed) < NOISE;
const escapeXml = (text) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
const capitalize = (text) => text.replace(/^(?!aep)./, (letter) => letter.toUpperCase());
const isComparison = (row) => row.comparison !== undefined;

/** Returns the names of the benchmarks that a page shows, in its order. */
export function listBenchmarks(page) {
  return [...new Set([...page.matchAll(BLOCK)].flatMap((block) => splitNames(block[3])))];
}

/** Reads a page's comparisons back. The rows belong to no benchmark, so only the jobs use them. */
export function readComparisons(page) {
  const toNumber = (text) => Number(text.replaceAll(',', ''));
  return Array.from(page.matchAll(COMPARISON), ([, task, ours, unit, peer, theirs]) => {
    const comparison = { task, peer, unit, ours: toNumber(ours), theirs: toNumber(theirs) };
    return { value: relativeSpeed(comparison), comparison };
  });
}

/**
 * Returns the page with each generated block filled in from `results`. Partial results only replace
 * the jobs, and the blocks whose benchmarks have all run.
 */
export function renderPage(page, results) {
  const hasRun = (name) => results.rows.some(({ bench }) => bench === name);
  return page.replace(BLOCK, (block, start, kind, names, end) => {
    if (results.isPartial && (kind === 'machine' || !splitNames(names).every(hasRun))) return block;
    const rows = splitNames(names).flatMap((name) =>
      results.rows.filter(({ bench }) => bench === name),
    );
    const renderers = {
      machine: () => describeRun(results),
      jobs: () => renderJobs(pickJobs(results.rows)),
      comparisons: () => renderComparisons(rows.filter(isComparison)),
      costs: () => renderCosts(rows),
      figures: () => renderFigures(rows.filter((row) => !isComparison(row))),
    };
    const note = results.isPartial && kind !== 'jobs' ? [describeRun(results)] : [];
    return [start, renderers[kind](), ...note, end].join('\n\n');
  });
}

function describeRun({ started, processors, model, system, node }) {
  const machine = `${processors} cores (${model}), ${system} and Node.js ${node}`;
  return `Measured on ${started.slice(0, 10)} with ${machine}.`;
}

function describeSpeed(speed) {
  const factor = formatFactor(speed);
  if (factor === '1×') return 'a tie';
  const verdict = `${factor} ${speed > 1 ? 'faster' : 'slower'}`;
  return isTie(speed) ? `a tie (${verdict})` : verdict;
}

function renderJobs(jobs) {
  const body = jobs.map(({ title, peer, omits, speed }) => [
    title,
    `${peer}: ${omits}`,
    isTie(speed) ? 'level' : describeSpeed(speed),
  ]);
  return renderTable(['Job', 'The peer, and what it leaves out', 'aepkit is'], body);
}

function renderComparisons(rows) {
  const body = rows.map(({ value, comparison: { task, peer, unit, ours, theirs } }) => [
    task,
    `${round(ours, 3)} ${unit}`,
    peer,
    round(theirs, 3),
    describeSpeed(value),
  ]);
  return renderTable(['Task', 'aepkit', 'Compared with', 'Its result', 'aepkit is'], body);
}

/** A row for each task, and a column for each peer. */
function renderCosts(rows) {
  const { tasks = [], multiples = [] } = Object.groupBy(rows, ({ against }) =>
    against ? 'multiples' : 'tasks',
  );
  const peers = [...new Set(multiples.map(({ against }) => against.peer))];
  const body = tasks.map((task) => {
    const own = multiples.filter(({ against }) => against.task === task.row);
    const cells = peers.map((peer) => {
      const row = own.find(({ against }) => against.peer === peer);
      return row ? `${round(row.against.theirs, 3)} (${round(row.value, 2)}×)` : '';
    });
    const ours = `${round(task.value, 3)} ${task.unit}${task.note ? ` (${task.note})` : ''}`;
    const goals = [task, ...own].filter(({ atMost }) => atMost !== undefined).map(describeGoal);
    return [task.row, ours, ...cells, goals.join('; ')];
  });
  return renderTable(['Job', 'aepkit', ...peers, 'Goal'], body);
}

function describeGoal({ atMost, unit, against, met }) {
  const limit = against ? `${atMost}× ${against.peer}` : `${atMost} ${unit}`;
  return `${limit}: ${met ? 'met' : 'missed'}`;
}

function renderFigures(rows) {
  const body = rows.map((row) => [capitalize(row.row), formatValue(row)]);
  return renderTable(['Measurement', 'Result'], body);
}

function renderTable(head, body) {
  return [head, head.map(() => '-'), ...body].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

/** Returns an SVG chart with a bar for every job, on a logarithmic scale. */
export function renderChart(jobs) {
  const height = HEADER_HEIGHT + (jobs.length + 0.5) * ROW_HEIGHT;
  const scale = LONGEST_BAR / Math.max(1, ...jobs.map(({ speed }) => Math.abs(Math.log(speed))));
  const bars = jobs.map((job, index) => {
    const y = HEADER_HEIGHT + (index + 0.5) * ROW_HEIGHT;
    return `<g transform="translate(0 ${y})">${renderBar(job, jobs[index - 1], scale)}</g>`;
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${CHART_WIDTH}" viewBox="0 0 ${CHART_WIDTH} ${height}">
<style>${CHART_STYLE}</style>
<rect width="100%" height="100%" rx="8" fill="#fff"/>
<g font-weight="600" transform="translate(0 22)">
<text x="16">Job</text>
<text x="${PEER_COLUMN_X}">Peer</text>
<text x="${AXIS_X - 8}" text-anchor="end" class="slower">aepkit is slower</text>
<text x="${AXIS_X + 8}" class="faster">aepkit is faster</text>
</g>
<line x1="${AXIS_X}" x2="${AXIS_X}" y1="12" y2="${height - 12}"/>
${bars.join('\n')}
</svg>
`;
}

function renderBar({ group, title, peer, speed }, previous, scale) {
  const length = Math.round(Math.abs(Math.log(speed)) * scale);
  const side =
    speed >= 1
      ? { name: 'faster', barX: AXIS_X, labelX: AXIS_X + length + 6, anchor: 'start' }
      : { name: 'slower', barX: AXIS_X - length, labelX: AXIS_X - length - 6, anchor: 'end' };
  const top = -ROW_HEIGHT / 2;
  const divider = `<line x1="16" x2="${CHART_WIDTH - 16}" y1="${top}" y2="${top}"/>`;
  return [
    group === previous?.group ? '' : divider,
    `<text x="16">${escapeXml(title)}</text>`,
    `<text x="${PEER_COLUMN_X}" class="muted">${escapeXml(peer)}</text>`,
    `<rect x="${side.barX}" y="-6" width="${length}" height="12" class="${isTie(speed) ? 'tie' : side.name}"/>`,
    `<text x="${side.labelX}" text-anchor="${side.anchor}">${isTie(speed) ? 'level' : formatFactor(speed)}</text>`,
  ].join('');
}
