import { expect, it } from 'vitest';

import { toPattern } from '../../../../src/core/history/insights/error-patterns.js';
import { readInsights, Session, store } from '../../../core/insights/sessions.js';
import { startHistory } from '../../../core/support.js';

/** Returns `name: error ×failures` for each finding. */
async function findFailures(sessions: readonly Session[]): Promise<string[]> {
  await using monitor = await startHistory();
  await store(monitor, sessions);
  const { rows } = (await readInsights(monitor)).failures;
  return rows.map(({ name, otherNames, error, failures }) => {
    return `${name}${otherNames > 0 ? ` +${otherNames}` : ''}: ${error} ×${failures}`;
  });
}

const times = (count: number, write: (session: Session, index: number) => Session): Session[] =>
  Array.from({ length: count }, (_, index) => write(new Session(), index));

it.each([
  ['EADDRINUSE: address already in use :::3000', 'EADDRINUSE: address already in use :::41877'],
  ["ENOENT: open '/tmp/a b/c.json'", "ENOENT: open 'C:\\Users\\me\\d.json'"],
  ['Mon Jan 5 09:00:01 2026 lock held by 81', 'Tue Feb 17 23:10:44 2026 lock held by 9'],
  ['job 550e8400-e29b-41d4-a716-446655440000 died', 'job req_011CXa9Zk died'],
  ['timed out after 30 s with 1 retry left', 'timed out after 2m 0.5s with 3 retry left'],
  ['Found 1 error in cart.ts', 'Found 12 errors in src/tax/rates.ts:4'],
  ['GET https://registry.example/left-pad: 503', 'GET https://registry.example/a/b?c=d: 502'],
])('"%s" is the same error as "%s"', (a, b) => {
  expect(toPattern(a)).toBe(toPattern(b));
});

it.each([
  ['error TS2304: in a.ts', 'error TS2307: in a.ts'],
  ['GET https://registry.example/a: 503', 'GET https://api.example/a: 503'],
  ["No module named 'yaml'", "No module named 'torch'"],
  ['文件不存在', '权限被拒绝'],
])('"%s" is not the same error as "%s"', (a, b) => {
  expect(toPattern(a)).not.toBe(toPattern(b));
});

it('a finding needs three failures in two sessions', async () => {
  const fail = (session: Session, tool: string) => session.fail(tool, `Error: ${tool} is broken`);
  const [first, second] = [new Session(), new Session()];
  for (const tool of ['alone', 'alone', 'alone', 'twice', 'often', 'often']) fail(first, tool);
  for (const tool of ['twice', 'often']) fail(second, tool);
  expect(await findFailures([first, second])).toEqual(['often: Error: often is broken ×3']);
});

it("assertions, denials, interruptions and searches without a match aren't failures", async () => {
  const sessions = times(3, (session) => {
    session.add('tool.denied', { tool: { name: 'Bash' }, args_redacted: { command: 'rm -r /' } });
    return session
      .fail('npx jest', '● cart › adds\n  expect(received).toBe(expected)\nTests: 1 failed')
      .fail('cargo test', "thread 'a' panicked at a.rs:3:5:\nassertion `left == right` failed")
      .fail('bundle exec rspec', 'Failure/Error: total\n  expected: 1\n  got: 2')
      .fail('mvn test', '[ERROR] CartTest.adds:12 expected: <1> but was: <2>')
      .fail('make check', 'not ok 3 adds up')
      .fail('npm test', '')
      .fail('npm run dev', '^C', { code: 130 })
      .call('Write', { file_path: 'a' }, { error: "The user doesn't want to proceed." })
      .fail('grep -c TODO a.ts', '0')
      .fail('docker ps | grep db', '')
      .fail('git diff --exit-code', '+new line')
      .fail('which bun', '');
  });
  expect(await findFailures(sessions)).toEqual([]);
});

it('a test run or a search still counts if something else is wrong', async () => {
  const sessions = times(3, (session) =>
    session
      .fail('pytest', "FAILED a.py::test - KeyError: 'DATABASE_URL'\n1 failed in 0.1s")
      .fail('uv sync', '× No solution found')
      .fail('grep -P x a', 'grep: invalid option -- P', { code: 2 })
      .fail('rg x', 'sh: 1: rg: not found', { code: 127 })
      .fail('npm ci && grep x a', 'npm error Missing: left-pad from lock file'),
  );
  expect((await findFailures(sessions)).sort()).toEqual([
    'grep: grep: invalid option -- P ×3',
    'npm ci: npm error Missing: left-pad from lock file ×3',
    "pytest: FAILED a.py::test - KeyError: 'DATABASE_URL' ×3",
    'rg: command not found: rg ×3',
    'uv sync: × No solution found ×3',
  ]);
});

it('one error is one finding across commands, but two that never vary stay apart', async () => {
  const refused = (port: number) => `Error: connect ECONNREFUSED 127.0.0.1:${port}`;
  const sessions = times(4, (session) => session.fail('npm run e2e', refused(5432)));
  sessions.push(new Session().fail('npm run seed', refused(5432)));
  sessions.push(...times(3, (session) => session.fail('npm run worker', refused(6379))));
  expect(await findFailures(sessions)).toEqual([
    `npm run e2e +1: ${refused(5432)} ×5`,
    `npm run worker: ${refused(6379)} ×3`,
  ]);
});

it('a name that keeps changing is ignored, and one that keeps coming back is a cause', async () => {
  const names = ['yaml', 'yaml', 'yaml', 'yaml', 'torch', 'numpy', 'redis'];
  const sessions = names.map((name) => new Session().fail('pytest', `No module named '${name}'`));
  expect(await findFailures(sessions)).toEqual([
    "pytest: No module named 'yaml' ×4",
    expect.stringMatching(/^pytest: No module named '(?!yaml)\w+' ×3$/),
  ]);
});

it('a command with ever new errors is a finding only if it fails most of the time', async () => {
  const errors = ['Error: state is locked', 'Error: quota exceeded for us', 'Error: no token'];
  const sessions = errors.map((error) =>
    new Session().fail('terraform apply', error).fail('make', error.toUpperCase().slice(0, 12)),
  );
  sessions.push(...times(4, (session) => session.run('make')));
  expect(await findFailures(sessions)).toEqual(['terraform apply: null ×3']);
});

it('a file is the same across worktrees and agents, but not across projects', async () => {
  const patch = '*** Begin Patch\n*** Update File: src/a.ts\n@@\n-a\n+b\n*** End Patch';
  expect(
    await findFailures([
      new Session().edit('src/a.ts', 'Stale').edit('.claude/worktrees/x/src/a.ts', 'Stale'),
      new Session({ worktree: '~/fix' }).edit('src/a.ts', 'Stale'),
      new Session().call('apply_patch', { input: patch }, { error: 'No such lines' }),
      new Session({ project: '~/blog' }).edit('src/a.ts', 'Stale'),
    ]),
  ).toEqual(['src/a.ts: Stale ×4']);
});

it("slips with any agent's own tools are ordinary work, but a cause in the environment isn't", async () => {
  const tools = ['Edit', 'apply_patch', 'replace', 'editor', 'StrReplace'];
  const fail = (error: string) =>
    tools.flatMap((tool) =>
      times(3, (session) => session.call(tool, { file_path: `${tool}.ts` }, { error })),
    );
  expect(await findFailures([...fail('It is not there'), ...fail('EROFS: read-only')])).toEqual([
    expect.stringMatching(/ \+4: EROFS: read-only ×15$/),
  ]);
});

it('compiler errors, probes and the misuse of a tool are ordinary work', async () => {
  const sessions = times(3, (session) =>
    session
      .fail('npm run build', "src/a.ts(3,1): error TS2304: Cannot find name 'x'.")
      .fail('cargo check', 'error[E0308]: mismatched types')
      .fail('go build', '# shop\n./cart.go:7:2: undefined: total')
      .fail('make', "cart.c:3:1: error: expected ';'")
      .fail('mvn compile', '[ERROR] /shop/Cart.java:[3,9] cannot find symbol')
      .fail('mypy .', 'cart.py:3: error: Incompatible types')
      .fail('npx eslint', "  3:7  error  'x' is never used  no-unused-vars")
      .fail('ls a.lock', "ls: cannot access 'a.lock': No such file or directory", { code: 2 })
      .fail('ls b.lock 2>/dev/null', '')
      .fail('ls *.lock', '(eval):1: no matches found: *.lock')
      .fail('git show HEAD:a.ts', "fatal: path 'a.ts' does not exist in 'HEAD'")
      .fail('cd web && npm ci', '(eval):cd:1: no such file or directory: web')
      .edit('README.md', 'File has not been read yet. Read it first before writing to it.')
      .call('Grep', { pattern: 'x' }, { error: 'Path does not exist: lib' })
      .call('TaskOutput', { task_id: 'b1' }, { error: 'No such tool available: TaskOutput' })
      .fail('npm run migrate', 'error: Missing DATABASE_URL'),
  );
  expect(await findFailures(sessions)).toEqual(['npm run migrate: error: Missing DATABASE_URL ×3']);
});

it.each([
  ['These paths are ignored:\ncmd/shop\nhint: Use -f to add them.', 'These paths are ignored:'],
  [
    '[warn] a.ts\n[warn] Code style issues found. Run Prettier.\nhusky - pre-commit script failed',
    '[warn] Code style issues found. Run Prettier.',
  ],
  ['src\ndocs', null],
  ['3 pass\n0 fail', null],
])('a finding quotes the output %j as %j', async (output, line) => {
  const sessions = times(3, (session) => session.fail('git commit', output));
  expect(await findFailures(sessions)).toEqual([`git commit: ${line} ×3`]);
});

it('a finding names a project only if that has the majority, and then a command from there', async () => {
  await using monitor = await startHistory();
  const fail = (project: string, command: string) =>
    new Session({ project }).run('ls').fail(command, 'Error: no token');
  const readRows = async () => (await readInsights(monitor)).failures.rows;
  await store(monitor, [fail('~/blog', 'publish'), fail('~/docs', 'publish')]);
  await store(monitor, [fail('~/shop', 'seed-a'), fail('~/shop', 'seed-b')]);
  const calls = Array.from({ length: 4 }, () => ({ turn: 1, call: 2 }));
  expect(await readRows()).toMatchObject([{ project: null, name: 'publish', calls }]);

  await store(monitor, [fail('~/shop', 'seed-c')]);
  const name = expect.stringMatching(/^seed/) as string;
  expect(await readRows()).toMatchObject([{ project: '~/shop', name }]);
});

it.each([
  [
    'Claude Code',
    'Exit code 143\nCommand timed out after 2m 0s\nAssertionError: expected 1 to be 2',
  ],
  [
    'Codex',
    'Exit code: 124\nWall time: 10 seconds\nOutput:\ncommand timed out after 10012 milliseconds',
  ],
  [
    'OpenCode 1',
    '1 failed\n<shell_metadata>\nshell tool terminated command after exceeding timeout 2000 ms.',
  ],
  ['OpenCode 2', 'Command exceeded timeout of 2000 ms. Retry with a larger timeout.'],
  [
    'Gemini CLI',
    'Command was automatically cancelled because it exceeded the timeout of 5.0 minutes',
  ],
  ['Kimi Code', '1 failed\nCommand killed by timeout (60s)'],
  ['Cline', 'Command failed: Command timed out after 30000ms'],
  ['the timeout program', 'Exit code 124\n1 failed'],
])('each command that %s keeps timing out is a finding of its own', async (_who, error) => {
  const sessions = times(3, (session) => {
    session.fail('npm test', '', { code: 143 }).run('npm test').run('npm test');
    for (const command of ['npm test', 'make']) session.call('Bash', { command }, { error });
    return session;
  });
  expect((await findFailures(sessions)).sort()).toEqual([
    'make: Timed out ×3',
    'npm test: Timed out ×3',
  ]);
});

it("a finding doesn't quote a heading as the error", async () => {
  const error = '### Error\nError: Browser is already in use';
  const sessions = times(3, (session) => session.call('mcp__browser__go', { url: 'a' }, { error }));
  expect(await findFailures(sessions)).toEqual([
    'mcp__browser__go: Error: Browser is already in use ×3',
  ]);
});
