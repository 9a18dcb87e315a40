// Adds to vitest's `minimal` reporter, which prints only failures: progress, the reasons for
// skipped tests, a command to rerun each failure, and the totals that `run-suites.mjs` reads.
import { relative } from 'node:path';

const PROGRESS_INTERVAL_MS = 60_000;
/** Files that take longer are listed, so that a new slow test gets noticed. */
const SLOW_FILE_MS = 20_000;
const MAX_SLOW_FILES = 5;

export default class SummaryReporter {
  #total = 0;
  #done = 0;
  #timer;

  onTestRunStart(files) {
    this.#total = files.length;
    const report = () => console.log(`${this.#done} of ${this.#total} test files done`);
    this.#timer = setInterval(report, PROGRESS_INTERVAL_MS).unref();
  }

  onTestModuleEnd() {
    this.#done += 1;
  }

  onTestRunEnd(files, unhandledErrors) {
    clearInterval(this.#timer);
    const testsThat = (state) => files.flatMap((file) => [...file.children.allTests(state)]);
    const skipped = testsThat('skipped');
    // An import or a hook can fail without failing any test.
    const failures = [...testsThat('failed'), ...files.filter(hasOwnErrors)];

    printSection('Slowest files', describeSlowFiles(files));
    printSection('Skipped', describeSkipped(skipped));
    printSection('To rerun a failure', failures.map(rerunCommand));

    const failed = failures.length + unhandledErrors.length;
    const counts = [`${testsThat('passed').length} passed`, `${failed} failed`];
    if (skipped.length > 0) counts.push(`${skipped.length} skipped`);
    console.log(`tests: ${counts.join(', ')}`);
  }
}

function printSection(title, lines) {
  if (lines.length > 0) console.log(`${title}:\n  ${lines.join('\n  ')}\n`);
}

function hasOwnErrors(file) {
  return [file, ...file.children.allSuites()].some((suite) => suite.errors().length > 0);
}

function pathOf(file) {
  return relative('.', file.moduleId).replaceAll('\\', '/');
}

function describeSlowFiles(files) {
  return files
    .map((file) => ({ path: pathOf(file), ms: file.diagnostic().duration }))
    .filter(({ ms }) => ms > SLOW_FILE_MS)
    .toSorted((a, b) => b.ms - a.ms)
    .slice(0, MAX_SLOW_FILES)
    .map(({ path, ms }) => `${(ms / 1000).toFixed(0).padStart(4)} s  ${path}`);
}

/** `skipUnless` of the testkit leaves its reason on the test, or on its file. */
function skipReason(test) {
  const reason = test.result().note ?? test.meta().skipReason ?? test.module.meta().skipReason;
  return reason ?? `in ${pathOf(test.module)}`;
}

function describeSkipped(tests) {
  return [...Map.groupBy(tests, skipReason)].map(
    ([reason, { length }]) => `${String(length).padStart(4)}  ${reason}`,
  );
}

function rerunCommand(failure) {
  const path = pathOf(failure.module ?? failure);
  const suite = /\/(interop|slow|smoke)\//.exec(path)?.[1];
  const command = suite === undefined ? 'npx vitest run' : `npm run test:${suite} --`;
  if (failure.type !== 'test') return `${command} ${path}`;
  // Dots stand in for whatever a shell or a regular expression would interpret.
  const pattern = failure.name.replace(/[^\w ,:/-]/g, '.');
  // With another day's seed, no test would have this title, and the rerun would seem to pass.
  const seed = /\bseed (-?\d+)/.exec(failure.name)?.[1];
  const variable = seed === undefined ? '' : `AEPKIT_SEED=${seed} `;
  return `${variable}${command} ${path} -t "${pattern.replace(/^-/, '.')}"`;
}
