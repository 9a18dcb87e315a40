import { readFileSync } from 'node:fs';

import { describe, expect, it } from 'vitest';

import { describeTests, describeWork } from '../../../src/activity/index.js';
import { type Action, call, edit, NEXT_TURN, play, run } from '../../activity/work.js';

/** What a real runner has printed for three tests, of which one fails or none. */
const outputOf = (runner: string, result: string): string =>
  readFileSync(
    new URL(`../../activity/runner-output/${runner}.${result}.txt`, import.meta.url),
    'utf8',
  );

const testsOf = (...actions: Action[]) => describeTests(play(...actions).activity);
const PASSED = outputOf('jest', 'passed');
const FAILED = outputOf('jest', 'failed');

describe.each([
  [
    'node',
    'npm test',
    true,
    'AssertionError [ERR_ASSERTION]: Expected values to be strictly equal: 3 !== 4',
  ],
  ['tap', 'node --test --test-reporter=tap', true, 'Expected values to be strictly equal: 3 !== 4'],
  [
    'mocha',
    'npx mocha',
    true,
    'AssertionError [ERR_ASSERTION]: Expected values to be strictly equal: 3 !== 4',
  ],
  ['jest', 'yarn jest', true, 'expect(received).toBe(expected) // Object.is equality'],
  ['vitest', 'pnpm vitest run', true, 'AssertionError: expected 3 to be 4 // Object.is equality'],
  ['bun', 'bun test', true, 'error: expect(received).toBe(expected)'],
  [
    'deno',
    'deno test',
    true,
    'error: AssertionError: Expected values to be strictly equal: 3 !== 4',
  ],
  [
    'playwright',
    'npx playwright test',
    true,
    'Error: expect(received).toBe(expected) // Object.is equality',
  ],
  ['pytest', 'uv run pytest', true, 'assert (1 + 2) == 4'],
  ['pytest-q', 'python3 -m pytest -q', true, 'assert (1 + 2) == 4'],
  ['unittest', 'python -m unittest', true, 'AssertionError: 3 != 4'],
  ['cargo', 'cargo test', true, 'assertion `left == right` failed'],
  [
    'ctest',
    'ctest --test-dir build',
    true,
    '3/3 Test #3: rounds ...........................***Failed 0.00 sec',
  ],
  ['minitest', 'ruby cart_test.rb', true, 'Expected: 4 Actual: 3'],
  ['rspec', 'bundle exec rspec', true, 'expected: 4 got: 3'],
  ['phpunit', 'vendor/bin/phpunit', true, 'Failed asserting that 3 is identical to 4.'],
  ['go', 'go test ./...', false, 'cart_test.go:5: got 3, want 4'],
  ['go-v', 'go test -v ./...', false, 'cart_test.go:5: got 3, want 4'],
  ['prove', 'prove t', false, "# Failed test 'rounds'"],
  ['bats', 'bats test', false, 'not ok 3 rounds'],
])('the real output of %s', (runner, command, hasCounts, errorLine) => {
  const [passed, failed] = [outputOf(runner, 'passed'), outputOf(runner, 'failed')];

  it('gives the result, the counts that it has, and the line with the error', () => {
    const { calls } = play(run(command, failed, 1), run(command, passed));
    const count = (number: number) => (hasCounts ? number : null);
    expect(calls).toMatchObject([
      { tests: 'failed', testsPassed: count(2), testsFailed: count(1), errorLine },
      { tests: 'passed', testsPassed: count(3), testsFailed: count(0), errorLine: null },
    ]);
  });

  it('settles a run whose exit status is hidden', () => {
    const { calls } = play(
      run(`${command} || true`, failed),
      run(`${command} 2>&1 | tail -50`, passed),
    );
    expect(calls[0]?.errorLine).toBe(errorLine);
    // Bats prints no summary.
    expect(calls.map(({ tests }) => tests)).toEqual([
      'failed',
      runner === 'bats' ? null : 'passed',
    ]);
  });
});

it.each([
  [
    'mvn -q test',
    '[ERROR] Tests run: 2, Failures: 1, Errors: 0, Skipped: 0, Time elapsed: 1 s\n[ERROR] Tests run: 9, Failures: 1, Errors: 1, Skipped: 3',
    4,
    2,
  ],
  ['./gradlew :app:test', '7 tests completed, 2 failed, 1 skipped', 4, 2],
  ['dotnet test', 'Failed!  - Failed:     2, Passed:     4, Skipped:     1, Total:     7', 4, 2],
  ['mix test', '7 tests, 2 failures, 1 excluded', 4, 2],
  [
    'cargo nextest run',
    '     Summary [   0.021s] 6 tests run: 4 passed, 2 failed, 1 skipped',
    4,
    2,
  ],
  [
    'turbo run test',
    'web:test:  Tests  2 failed | 1 passed (3)\n@shop/api:test:  Tests  3 passed (3)',
    4,
    2,
  ],
  ['npm test', '\u001b[2m  Tests \u001b[22m \u001b[31m2 failed\u001b[39m | 4 passed (6)', 4, 2],
])('the summary of `%s` has its counts', (command, output, testsPassed, testsFailed) => {
  expect(play(run(command, output, 1)).activity).toMatchObject({
    tests: 'failed',
    testsPassed,
    testsFailed,
  });
});

it.each([
  'npm t',
  'npm run test:unit -- --bail',
  'npm --prefix web run e2e',
  'pnpm -r --filter @shop/api test',
  'pnpm --filter api exec vitest run',
  'yarn workspace api test',
  'bun run test',
  'npx --yes jest@29 cart',
  './node_modules/.bin/vitest run',
  'CI=1 NODE_ENV="a b" npm test',
  'env -u DEBUG FOO=1 timeout -k 5 60s npm test',
  'cd "my app" && source .venv/bin/activate && pytest -x > out.log 2>&1',
  'cd web; npm test',
  '(cd web && npm test)',
  'npm test && echo done',
  'npm test;',
  'npm \\\n  test # || true',
  `bash -lc 'cd web && npm test'`,
  '/bin/zsh -lc "uv run --with pytest-cov --python 3.12 pytest -k \'a or b\'"',
  'set -o pipefail; npm test | tail',
  'set -o pipefail; npm test |& tail',
  "cat > a.test.js <<'EOF'\nit(\"a | b\"); x || y; don't\nEOF\nnpm test",
  'poetry run python -m pytest',
  'python manage.py test',
  'cargo +nightly test --all',
  './mvnw -B clean verify',
  './gradlew testDebugUnitTest',
  'make -C api -j4 test',
  'bin/rails test',
  'php artisan test',
  'swift test',
  'flutter test',
  'bazel test //...',
])('the exit status of %j is that of its tests', (command) => {
  expect(testsOf(run(command))).toBe('passed');
  expect(testsOf(run(command, '', 1))).toBe('failed');
});

it.each([
  'npm test | tail -5',
  'npm test 2>&1 | grep -v "no test files"',
  'npm test | head -100',
  'npm test || echo failed',
  'npm run build || npm test',
  'npm run build || yes | npm test',
  'npm test; echo done',
  'npm test; server &',
  'npm test\nls',
  '(npm test; true)',
  '(npm test) | cat',
  `bash -c 'npm test | tail'`,
  '! npm test',
  'if npm test; then echo ok; fi',
  'for i in 1 2; do npm test; done',
])('%j hides the exit status, so only the output counts', (command) => {
  expect(testsOf(run('npm test'), run(command))).toBeUndefined();
  expect(testsOf(run(command, '', 1))).toBeUndefined();
  expect(testsOf(run(command, FAILED))).toBe('1 failed');
  expect(testsOf(run(command, PASSED))).toBe('3 passed');
});

it.each([
  'echo npm test',
  'echo "a && npm test"',
  'grep -rn "pytest" .',
  'cat jest.config.js',
  'which pytest',
  'grep pytest old.log',
  'docker logs jest',
  'command -v pytest',
  'test -f a.txt',
  'npm install -D vitest',
  'npm ci',
  'yarn add jest',
  'uv pip install pytest',
  'npm run dev',
  'pytest --version',
  'pytest --collect-only',
  'npx jest --listTests',
  'npx playwright install',
  'cargo test --no-run',
  'go test -c',
  'go vet ./test',
  'mvn package -DskipTests',
  './gradlew build -x test',
  'make -C test',
  'git commit -m "Run npm test"',
  "git commit -m \"$(cat <<'EOF'\nFix it (don't ask)\n\nnpm test\nEOF\n)\"",
  'cat > run.sh <<EOF\nnpm test\nEOF',
  '# npm test',
])('%j runs no tests, whatever it prints', (command) => {
  expect(testsOf(run('npm test', '', 1), run(command, PASSED))).toBe('failed');
});

it.each([
  'make check',
  './scripts/run-tests.sh',
  'npm run test:types',
  'docker compose run web pytest',
  'tox',
  'doppler run --config ci -- bun test cart.test.ts',
  './with-env.sh pytest',
])('%j is a test run only if it prints a summary', (command) => {
  expect(testsOf(run('npm test'), run(command, 'oops', 1))).toBe('passed');
  expect(testsOf(run(command, FAILED, 1))).toBe('1 failed');
});

it('a failure of a chain is that of its tests only if the output says so', () => {
  expect(testsOf(run('npm run build && npm test', 'error TS2322', 2))).toBeUndefined();
  expect(testsOf(run('npm run build && npm test', FAILED, 1))).toBe('1 failed');
  expect(testsOf(run('npm test && npm run lint', PASSED, 1))).toBeUndefined();
  expect(testsOf(run('npm run build && npm test'))).toBe('passed');
});

it.each([
  ['a missing runner', run('pytest', 'bash: pytest: command not found', 127)],
  ['a missing script', run('npm test', 'npm error Missing script: "test"', 1)],
  [
    'a missing folder',
    run('cd web && npm test', 'bash: line 1: cd: web: No such file or directory', 1),
  ],
  [
    'a missing environment',
    run('. .venv/bin/activate && pytest', 'bash: .venv/bin/activate: No such file or directory', 1),
  ],
  ['a filter that finds nothing', run('set -o pipefail; npm test | grep FAIL', '', 1)],
  ['pipefail in an earlier subshell', run('(set -o pipefail); npm test | tail', '')],
  ['a chain in the background', run('ls; npm test && server &', PASSED)],
  ['a loop in the background', run('for i in 1 2; do npm test; done &', PASSED)],
  ['a timeout', run('timeout 5 npm test', '', 124)],
  ['a run without tests', run('node --test', 'ℹ tests 0\nℹ pass 0\nℹ fail 0')],
  ['a package without tests', run('go test ./...', '?   \tshop\t[no test files]')],
  ['a script that swallows failures', run('npm test', FAILED)],
  ['a filter that may drop the failures', run('npx mocha | grep passing', '  2 passing (9ms)')],
  ['the beginning of a run', run('cargo test | head', outputOf('cargo', 'passed'))],
  ['one summary for two hidden runs', run('pytest; npx jest; ls', PASSED)],
  [
    'another package that fails',
    run('pnpm -r test | tail', `${PASSED}\n ELIFECYCLE  Test failed.`),
  ],
  [
    'a tool that gives up',
    call('Bash', { command: 'npm test' }, 'tool.failed', {
      error: { message: 'Command timed out after 2m' },
    }),
  ],
  [
    'a run in the background',
    call('Bash', { command: 'npm test', run_in_background: true }, 'tool.completed', {}),
  ],
  [
    'a run that moves to the background',
    call('Bash', { command: 'npm test' }, 'tool.completed', { result: { backgroundTaskId: 'b1' } }),
  ],
])('%s has no result', (_name, action) => {
  expect(testsOf(run('npm test'), action)).toBeUndefined();
});

it.each<[string, (output: string) => Action]>([
  ['a filter', (output) => run('npm test | grep Tests', output)],
  ['an inverted filter', (output) => run('npm test | grep -v failed', output)],
  ['head', (output) => run('npm test | head -9', output)],
  ['a look at a log', (output) => run('npm test > log; head log', output)],
  ['&', (output) => run('npm test > log & sleep 5; cat log', output)],
  ['a failure', (output) => run('bun run verify', output, 1)],
  ['a timeout', (output) => run('timeout 9 npm test', output, 124)],
  [
    'a missing status',
    (result) =>
      call('Bash', { command: 'npm test' }, 'tool.completed', { status: 'unknown', result }),
  ],
  [
    'a file with the rest',
    (stdout) =>
      call('Bash', { command: 'npm test; ls' }, 'tool.completed', {
        result: { stdout, persistedOutputPath: '/a' },
      }),
  ],
  ...[
    '... [49000 characters truncated] ...',
    '…812 tokens truncated…',
    '...output truncated...',
    'Output too large. Showing first 8,000 and last 32,000 characters.',
    '[Showing lines 501-2500 of 2500. Full output: /tmp/a.log]',
    'cart: runn…',
    'a line\n'.repeat(10_000),
  ].map((cut): [string, (output: string) => Action] => [
    JSON.stringify(cut.slice(0, 30)),
    (output) => run('npm test || true', `${output}\n${cut}`),
  ]),
])('an output that is partial because of %s proves a failure, but no pass', (_why, runTests) => {
  expect(play(runTests(FAILED)).activity.tests).toBe('failed');
  expect(play(runTests(PASSED)).activity.tests).toBeNull();
});

it('the last suites of a run say nothing about the first', () => {
  expect(testsOf(run('go test ./... | tail -1', outputOf('go', 'passed')))).toBeUndefined();
});

const GO = outputOf('go', 'passed');
it.each([
  ['npm test --workspaces | tail -5', PASSED],
  ['npx turbo run test | tail -5', PASSED],
  ['for p in a b; do npm test -w $p; done | tail -5', PASSED],
  ['npm test | tail -9', `${PASSED}\n${PASSED}`],
  ['npx playwright test | tail -2', outputOf('playwright', 'failed').split('1 failed\n').at(-1)],
  ['npx vitest run | tail -4', '  Tests  3 passed (3)\n  Start at  09:10:23\n  Duration  1s'],
  ['npx playwright test | tail -1', 'Wall time: 1 seconds\nOutput:\n  2 passed (1.8s)'],
  ['timeout 60 go test ./... | tail -50', GO],
  ['go test ./...; pytest; ls', `${GO}${GO}bash: pytest: command not found`],
  ['pnpm -r test || true', `${PASSED}\n ERR_PNPM_RECURSIVE_RUN_FIRST_FAIL  web@1.0.0 test`],
  ['bun run test || true', `${PASSED}\nerror: script "test" exited with code 1`],
  ['npm test; echo "exit=$?"', `${PASSED}\nexit=1`],
  ['npm test | tee log > /dev/null; grep passed log', PASSED],
  ['npm test | tail -9 > log; grep passed log', PASSED],
  ['git stash && npm test; git stash pop', PASSED],
])("a good summary from `%s` isn't enough for a pass", (command, output) => {
  expect(testsOf(run('npm test'), run(command, output))).toBeUndefined();
});

it.each([
  ['npm test 2>&1 | tail -5; npx tsc | head -20', PASSED],
  ['timeout 60 npm test | tail -5', PASSED],
  ['npm test; echo "exit=$?"', `${PASSED}\nexit=0`],
  ['npx playwright test | tail -7', outputOf('playwright', 'passed')],
  ['node --test | tail -9', outputOf('node', 'passed')],
])('`%s` shows enough for a pass', (command, output) => {
  expect(testsOf(run(command, output))).toBe('3 passed');
});

it('throwing away a tested edit makes the result stale', () => {
  const after = (command: string) => testsOf(edit('a.ts'), run('npm test'), run(command));
  expect(after('git restore a.ts')).toBe('edited after tests');
  expect(after('git restore b.ts')).toBe('passed');
  expect(after('git restore --staged a.ts')).toBe('passed');
  expect(after('git checkout main')).toBe('passed');
  expect(after('git checkout main -- a.ts')).toBe('edited after tests');
  expect(after('git reset --hard')).toBe('edited after tests');
  expect(after('git -C ../lib reset --hard')).toBe('passed');
});

it('an edit of a document keeps the result, and any other makes it stale', () => {
  const files = ['CHANGELOG.md', 'docs/a.rst', 'LICENSE', 'requirements.txt', 'docs/conf.py'];
  const results = files.map((file) => play(run('npm test', FAILED, 1), edit(file)).activity.tests);
  expect(results).toEqual(['failed', 'failed', 'failed', 'stale', 'stale']);
});

it('a file that fails to load fails the run, without counts', () => {
  const output = ' Test Files  1 failed | 1 passed (2)\n      Tests  3 passed (3)';
  expect(testsOf(run('npx vitest run | tail', output))).toBe('failed');
});

const LONG = `${'a line\n'.repeat(20_000)}Error: no luck`;
it.each([
  [
    'Codex',
    'exec_command',
    { cmd: 'npm test' },
    'tool.completed',
    { status: 'error', result: `Exit code: 1\n${LONG}` },
  ],
  [
    'older Codex',
    'shell',
    { command: ['bash', '-lc', 'npm test'] },
    'tool.completed',
    { status: 'error', result: `Exit code: 1\n${LONG}` },
  ],
  [
    'Gemini CLI',
    'run_shell_command',
    { command: 'npm test' },
    'tool.completed',
    { status: 'error', result: { llmContent: `Output: ${LONG}\nExit Code: 1` } },
  ],
  [
    'Qwen Code',
    'run_shell_command',
    { command: 'npm test' },
    'tool.failed',
    {
      error: {
        message: `Command: npm test\nOutput: ${LONG}\nError: (none)\nExit Code: 1\nSignal: (none)`,
      },
    },
  ],
  [
    'Kimi Code',
    'Bash',
    { command: 'npm test' },
    'tool.failed',
    { error: { message: `${LONG}\nCommand failed with exit code: 1.` } },
  ],
  [
    'pi',
    'bash',
    { command: 'npm test' },
    'tool.failed',
    { error: { message: `${LONG}\n\nCommand exited with code 1` } },
  ],
  [
    'Cline',
    'run_commands',
    { commands: ['cd web', 'npm test'] },
    'tool.failed',
    { error: { message: `${LONG}\nCommand failed: Command exited with code 1` } },
  ],
])(
  'a long failure in the form of %s has its result and its error',
  (_agent, tool, input, end, data) => {
    expect(play(call(tool, input, end, data)).calls).toMatchObject([
      { tests: 'failed', exitCode: 1, errorLine: 'Error: no luck' },
    ]);
  },
);

it.each([
  ['error', { outcome: 'failed', tests: 'failed', errorLine: 'Error: no luck' }],
  ['success', { outcome: 'completed', tests: 'passed', errorLine: null }],
])('a transcript that reports %s settles what a hook has left open', (status, expected) => {
  const result = 'Error: no luck';
  const unclear = call('Bash', { command: 'npm test' }, 'tool.completed', {
    status: 'unknown',
    result,
  });
  expect(play(unclear).calls).toMatchObject([{ tests: null, errorLine: null }]);
  const { calls, activity } = play(unclear, [['x.codex.tool.status', { status }]]);
  expect(calls).toMatchObject([expected]);
  expect(activity).toMatchObject({ tests: expected.tests, lastCommand: expected });
});

it("a transcript's status also counts if it arrives before the hook's result", () => {
  const hooks = call('Bash', { command: 'make test' }, 'tool.completed', { status: 'unknown' });
  expect(testsOf(hooks.toSpliced(1, 0, ['x.codex.tool.status', { status: 'success' }]))).toBe(
    'passed',
  );
});

it('an edit after the last run makes its result stale, for the session and for that turn', () => {
  const { activity, turns } = play(
    edit('a.ts'),
    run('npm test', PASSED),
    NEXT_TURN,
    run('npm test', PASSED),
    edit('a.ts'),
    NEXT_TURN,
    edit('b.ts'),
  );
  expect(turns.map(describeTests)).toEqual(['3 passed', 'edited after tests', undefined]);
  expect(describeWork(activity)).toEqual(['edited after tests', '2 files']);
});

it('a failed edit, a scratch file and a denied run leave the result alone', () => {
  const failedEdit = call(
    'Edit',
    { file_path: 'a.ts', old_string: 'a', new_string: 'b' },
    'tool.failed',
    {},
  );
  const denied = call('Bash', { command: 'npm test' }, 'tool.denied', {});
  const notes = [edit('/tmp/notes.md'), edit('~/.claude/plans/a.md')];
  const { activity } = play(run('npm test', PASSED), failedEdit, ...notes, denied);
  expect(describeWork(activity)).toEqual(['3 tests passed']);
});

it.each([
  [
    '✓ logs Error: boom\nAssertionError: expected 200\nError: connect ECONNREFUSED 127.0.0.1:5432',
    'Error: connect ECONNREFUSED 127.0.0.1:5432',
  ],
  [
    '> tsc\nsrc/a.ts(3,1): error TS2304: No name.\nnpm error code 2',
    'src/a.ts(3,1): error TS2304: No name.',
  ],
  [
    'Traceback (most recent call last):\n  File "a.py"\n    raise KeyError(name)\nKeyError: \'id\'',
    "KeyError: 'id'",
  ],
  [
    'warning: unused `error`\nerror[E0425]: no `x`\nerror: could not compile `shop`',
    'error[E0425]: no `x`',
  ],
  ['building\noops\nmake: *** [Makefile:2: all] Error 1', null],
  ['Start Docker first\nmake: *** [Makefile:2: all] Error 1', 'Start Docker first'],
  ['', null],
])('the error of %j is %j', (output, errorLine) => {
  expect(play(run('./build', output, 1)).calls).toMatchObject([{ errorLine }]);
});

it('hostile commands and outputs end, and leave the activity small', () => {
  const texts = [
    '(',
    '$(',
    '"',
    '\\',
    '<<a ',
    'a|',
    'env ',
    'bash -c ',
    'python ',
    '1',
    ' ',
    '\f',
    '{ ',
    '1 passed ',
  ].map((part) => part.repeat(50_000));
  const { activity } = play(
    ...texts.flatMap((text) => [run(text), run(`git add ${text}; npm test`, text, 1)]),
  );
  expect(JSON.stringify(activity).length).toBeLessThan(20_000);
});

describe('a line that is too long to follow', () => {
  const long = `echo ${'$(a) '.repeat(1000)}`;
  const resultOf = (...action: Parameters<typeof run>) =>
    play(run('npm test', PASSED), run(...action)).activity.tests;

  it('its tests never count as passed, and replace an earlier result', () => {
    expect(resultOf(`npm test; ${long}`, PASSED)).toBeNull();
    expect(resultOf(`${long}; npm test`, PASSED)).toBeNull();
    expect(resultOf(`${long}; npm test`, FAILED, 1)).toBe('failed');
  });

  it('without a summary of tests, it leaves the earlier result', () => {
    expect(resultOf(long, 'Some text')).toBe('passed');
  });
});
