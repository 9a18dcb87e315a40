import { relativeSpeed } from '@aepkit/bench-kit';
import { expect, it } from 'vitest';

import { pickJobs } from '../lib/jobs.mjs';
import { listBenchmarks, readComparisons, renderChart, renderPage } from '../lib/report.mjs';

const PAGE = 'Intro\n<!-- comparisons: parse -->\nstale\n<!-- end -->\nOutro';

function toRow(figures) {
  const comparison = { task: 'Parse <b>', peer: 'peer', ...figures };
  return { bench: 'parse', value: relativeSpeed(comparison), comparison };
}

it.each([
  [{ unit: 'Events/s', ours: 400, theirs: 100 }, '4× faster'],
  [{ unit: 'ns', ours: 400, theirs: 100 }, '4× slower'],
  [{ unit: 'ns', ours: 101, theirs: 100 }, 'a tie'],
  [{ unit: 'ns', ours: 100, theirs: 120 }, 'a tie (1.2× faster)'],
])('the page describes %j as %s', (figures, verdict) => {
  expect(renderPage(PAGE, { rows: [toRow(figures)] })).toContain(`| ${verdict} |`);
});

it('a block is replaced with the rows of the benchmarks that it names', () => {
  const row = toRow({ unit: 'ns', ours: 1, theirs: 2 });
  const page = renderPage(PAGE, { rows: [row, { ...row, bench: 'other' }] });

  expect(page.match(/Intro|stale|Parse|Outro/g)).toEqual(['Intro', 'Parse', 'Outro']);
  expect(listBenchmarks(page)).toEqual(['parse']);
});

it('partial results date their own blocks, and keep the others', () => {
  const rows = [toRow({ unit: 'ns', ours: 1, theirs: 2 })];
  const others = '<!-- machine: -->old<!-- end --><!-- figures: parse other -->old<!-- end -->';
  const page = renderPage(PAGE + others, { rows, isPartial: true, started: '2030-01-02T03:04' });

  expect(page).toMatch(/2× faster \|\n\nMeasured on 2030-01-02/);
  expect(page).toContain(others);
});

it('costs get a row for each task, with a column for each peer and the goals', () => {
  const against = (task, peer, theirs) => ({ against: { task, peer, theirs } });
  const rows = [
    { row: 'Store', value: 10, unit: 'µs' },
    { value: 0.25, atMost: 0.5, met: true, ...against('Store', 'a', 40) },
    { row: 'Memory', value: 200, unit: 'MB', note: 'at its peak', atMost: 150, met: false },
    { value: 4, ...against('Memory', 'b', 50) },
  ].map((row) => ({ ...row, bench: 'store' }));

  expect(renderPage('<!-- costs: store --><!-- end -->', { rows }).match(/^\|.*/gm)).toEqual([
    '| Job | aepkit | a | b | Goal |',
    '| - | - | - | - | - |',
    '| Store | 10 µs | 40 (0.25×) |  | 0.5× a: met |',
    '| Memory | 200 MB (at its peak) |  | 50 (4×) | 150 MB: missed |',
  ]);
});

it('published comparisons can be read back', () => {
  const row = toRow({ unit: 'µs of CPU', ours: 1680, theirs: 22.5 });

  expect(readComparisons(renderPage(PAGE, { rows: [row] }))).toEqual([
    { ...row, bench: undefined },
  ]);
});

it('the chart shows a loss as a loss, and escapes its labels', () => {
  const chart = renderChart([{ title: 'Parse <b>', peer: 'peer', speed: 0.25 }]);

  expect(chart).toMatch(/<rect [^>]*class="slower"/);
  expect(chart).toContain('Parse &lt;b>');
});

const JOBS = { Libraries: [{ title: 'Parse', task: 'Parse <b>', peers: { a: 'x', b: 'y' } }] };

it('a job is shown against whichever of its peers did best', () => {
  const rows = [300, 50].map((theirs, at) =>
    toRow({ unit: 'ns', ours: 100, theirs, peer: 'ab'[at] }),
  );

  expect(pickJobs(rows, JOBS)).toEqual([
    { group: 'Libraries', title: 'Parse', peer: 'b', omits: 'y', speed: 0.5 },
  ]);
});

it("the page isn't written without a peer, since that might have been the best", () => {
  const rows = [toRow({ unit: 'ns', ours: 100, theirs: 300, peer: 'a' })];

  expect(() => pickJobs(rows, JOBS)).toThrow('"Parse <b>" has no result for b');
});
