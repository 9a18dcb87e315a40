import { expect, it } from 'vitest';

import { importAndShow, useImports, write } from '../../../live/transcripts/imported-home.js';
import { claude, claudeCall } from '../../../live/transcripts/transcript-lines.js';

useImports();

function run(s: ReturnType<typeof claude>, seconds: number, command: string, stdout: string) {
  return claudeCall(s, seconds, ['Bash', { command }], { stdout, stderr: '' }, stdout);
}

it("a runner that is started by its file's name replaces an earlier failure", async () => {
  const s = claude();
  write(
    s.file,
    s.user(0, 'Run the tests'),
    run(s, 1, 'pnpm test', '\n  1 passing (3s)\n  1 failing\n'),
    run(s, 3, 'node node_modules/mocha/bin/mocha.js out/cart.test.js', '\n  13 passing (3s)\n'),
    s.answer(5),
  );
  expect(await importAndShow(s)).toMatchObject({ tests: 'passed' });
});

it.each([
  ['go test -v ./... 2>&1 | tee test.log', null],
  ['go test -v ./...', 'passed'],
])('the preview of a long output of `%s` gives %s', async (command, tests) => {
  const s = claude();
  const stdout =
    `ok  \texample.com/shop/tax\t0.01s\n${'=== RUN   TestCart\n--- PASS: TestCart (0.00s)\n'.repeat(650)}`.slice(
      0,
      30_000,
    );
  const result = {
    stdout,
    stderr: '',
    persistedOutputPath: '/srv/b1.txt',
    persistedOutputSize: 62_669,
  };
  write(
    s.file,
    s.user(0, 'Run the tests'),
    claudeCall(s, 1, ['Bash', { command }], result),
    s.answer(5),
  );
  expect(await importAndShow(s)).toMatchObject({ tests });
});
