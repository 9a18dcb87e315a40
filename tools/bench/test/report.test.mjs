import { expect, it } from 'vitest';

import { combineRuns, listBenchmarks, renderPage } from '../lib/report.mjs';

const PAGE = 'Intro\n<!-- comparisons: parse -->\nstale\n<!-- end -->\nOutro';
const MACHINE = { processors: 2, model: 'M', system: 'Linux', node: 'v24' };

const toRow = (figures) => ({
  bench: 'parse',
  comparison: { task: 'Parse', peer: 'peer', unit: 'ns', ours: 1, theirs: 2, ...figures },
});

it.each([
  [{ unit: 'Events/s', ours: 400, theirs: 100 }, '| 400 Events/s | 100 (0.25×) |'],
  [{ unit: 'µs of CPU', ours: 400, theirs: 100 }, '| 400 µs | 100 (4×) |'],
])("the page shows %j as our cost in multiples of the peer's", (figures, cells) => {
  expect(renderPage(PAGE, { rows: [toRow(figures)] })).toContain(cells);
});

it('a block is replaced with the rows of the benchmarks that it names', () => {
  const page = renderPage(PAGE, {
    rows: [toRow(), { ...toRow({ task: 'Send' }), bench: 'other' }],
  });

  expect(page.match(/Intro|stale|Parse|Send|Outro/g)).toEqual(['Intro', 'Parse', 'Outro']);
  expect(listBenchmarks(page)).toEqual(['parse']);
});

it('partial results keep the other blocks, and name their machine only if it differs', () => {
  const others = '<!-- machine: -->old<!-- end --><!-- figures: parse other -->old<!-- end -->';
  const results = { ...MACHINE, rows: [toRow()] };
  const renew = (page) => renderPage(page, { ...results, isPartial: true });

  expect(renew(PAGE + others)).toMatch(/\(0\.5×\) \|\n\nMeasured with 2 cores/);
  expect(renew(PAGE + others)).toContain(others);
  expect(renew(renderPage(PAGE + others, results)).match(/Measured/g)).toHaveLength(1);
});

it('each task gets one row, and a figure that is compared stands only there', () => {
  const rows = [
    { bench: 'parse', row: 'Parse', value: 1, unit: 'ns' },
    { bench: 'parse', row: 'Memory', value: 200, unit: 'MB' },
    toRow({ peer: 'a' }),
    toRow({ peer: 'b', theirs: 4 }),
    toRow({ task: 'Send', peer: 'b' }),
  ];
  const page = renderPage(`${PAGE}<!-- figures: parse --><!-- end -->`, { rows });

  expect(page.match(/^\| \w.*/gm)).toEqual([
    '| Task | aepkit | a | b |',
    '| Parse | 1 ns | 2 (0.5×) | 4 (0.25×) |',
    '| Send | 1 ns |  | 2 (0.5×) |',
    '| Measurement | Result |',
    '| Memory | 200 MB |',
  ]);
});

it('redundant figures and comparisons stay off the page', () => {
  const rows = [
    toRow(),
    toRow({ task: 'Search by severity' }),
    { bench: 'parse', row: 'load the filter options', value: 1, unit: 'ms' },
  ];
  const page = renderPage(`${PAGE}<!-- figures: parse --><!-- end -->`, { rows });

  expect(page.match(/Parse|Search|Load/g)).toEqual(['Parse']);
});

it('several runs give their medians, and the range of the multiple', () => {
  const runs = [
    [1, 4],
    [3, 4],
    [2, 5],
  ].map(([ours, theirs]) => [{ ...toRow({ ours, theirs }), row: 'Parse', value: theirs / ours }]);
  const page = renderPage(PAGE, { rows: combineRuns(runs) });

  expect(page).toContain('| Parse | 2 ns | 4 (0.25–0.75×) |');
});
