// Runs suites of tests one after the other, and ends with one line that sums their counts.
//
// Each argument is an npm script, with its arguments if it has any. A suite prints
// `tests: N passed, N failed` or `tests: N passed, N failed, N skipped`, once for each of its
// runs. `--failed NAME` counts a step that has already failed, such as the static checks.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';

const COUNTS = /^tests: (\d+) passed, (\d+) failed(?:, (\d+) skipped)?$/;

const { values, positionals: suites } = parseArgs({
  options: { failed: { type: 'string', multiple: true, default: [] } },
  allowPositionals: true,
});
for (const name of values.failed) console.log(`suite ${name}: failed`);

let total = { passed: 0, failed: values.failed.length, skipped: 0 };
for (const suite of suites) total = add(total, await runSuite(suite));
console.log(`tests: ${describe(total)}`);
process.exitCode = total.failed > 0 ? 1 : 0;

async function runSuite(suite) {
  const [script, ...words] = suite.split(' ');
  const start = performance.now();
  const child = spawn('npm', ['run', script, '--', ...words], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let counts;
  createInterface({ input: child.stdout }).on('line', (line) => {
    const [, passed, failed, skipped] = COUNTS.exec(line) ?? [];
    if (passed === undefined) console.log(line);
    else counts = add(counts, { passed, failed, skipped });
  });
  const [code] = await once(child, 'close');

  // A suite can fail without a failed test, as when the build fails.
  counts ??= { passed: 0, failed: 1, skipped: 0 };
  if (code !== 0) counts.failed ||= 1;
  const seconds = Math.round((performance.now() - start) / 1000);
  console.log(`suite ${script}: ${describe(counts)} (${seconds} s)`);
  return counts;
}

function add(a, b) {
  const sum = (key) => Number(a?.[key] ?? 0) + Number(b[key] ?? 0);
  return { passed: sum('passed'), failed: sum('failed'), skipped: sum('skipped') };
}

function describe({ passed, failed, skipped }) {
  return `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`;
}
