// What came of a turn: its tests, its changed files and its commit.
import { execFileSync } from 'node:child_process';
import { DatabaseSync } from 'node:sqlite';

import { CONVERSATION, openSession, takePictures, wantsPictures } from '../lib/page.mjs';

const TESTS = `const assert = require('node:assert');
const { test } = require('node:test');
test('adds lines', () => {});
test('rounds totals', () => assert.ok(require('./cart.js') === 3, 'off by a cent'));`;
const COMMIT = 'git add -A && git commit -m "Round totals"';
const QUIET_COMMIT = 'git commit -q --allow-empty -m "Start the release"';

const BUG = { oldString: '3.01', newString: '3' };

/** By agent: the calls that fix cart.js. */
const FIXES = {
  claude: (t) => [
    { name: 'Read', input: { file_path: t.path('cart.js') } },
    { name: 'Edit', input: { file_path: t.path('cart.js'), old_string: '3.01', new_string: '3' } },
  ],
  codex: () => [
    {
      name: 'apply_patch',
      input:
        '*** Begin Patch\n*** Update File: cart.js\n@@\n-module.exports = 3.01;\n+module.exports = 3;\n*** End Patch',
    },
  ],
  opencode: (t) => [
    { name: 'read', input: { filePath: t.path('cart.js') } },
    t.agent.edit(t.path('cart.js'), BUG),
  ],
  opencode2: (t) => [
    { name: 'read', input: { path: t.path('cart.js') } },
    t.agent.edit(t.path('cart.js'), BUG),
  ],
};

const step = (call) => ({ calls: [call] });

function prepare(t) {
  t.write('cart.js', 'module.exports = 3.01;');
  t.write('cart.test.js', TESTS);
  t.write('Makefile', 'test:\n\t@node --test > /dev/null');
  const git = (...words) => execFileSync('git', words, { cwd: t.path('.'), stdio: 'ignore' });
  git('init', '--initial-branch', 'main');
  git('config', 'user.name', 'Dev');
  git('config', 'user.email', 'dev@example.com');
  git('add', '-A');
  git('commit', '-m', 'Start');
}

/** Plays two turns. `check` gets what the session has to say after each. */
async function play(t, check) {
  const runs = (command) => step(t.agent.run(command));
  await t.say('Totals are off by a cent', [
    runs('node --test'),
    ...FIXES[t.agent.name](t).map(step),
    runs('node --test 2>&1 | tail -20'),
    { text: 'It is fixed.' },
  ]);
  await t.idle('It is fixed.');
  await check({ tests: 'passed', testsPassed: 2, changedFiles: 1 });

  // This run prints nothing, so only its exit status can tell.
  await t.say('yes', [
    runs('make test'),
    runs(COMMIT),
    runs(QUIET_COMMIT),
    { text: 'It is committed.' },
  ]);
  await t.idle('It is committed.');
  await check(AT_THE_END);
}

/** OpenCode 1 stores no end of a turn, so an import ends the last one after five quiet minutes. */
function backdateMessages(t) {
  const path = t.path('../.local/share/opencode/opencode.db');
  // OpenCode may still hold a lock while it exits.
  const database = new DatabaseSync(path, { timeout: 30_000 });
  database.exec('UPDATE message SET time_updated = time_updated - 600000');
  database.close();
}

const AT_THE_END = { tests: 'passed', testsPassed: null, changedFiles: 1 };

const expectSession = (t, work) =>
  t.expect('the session', () => t.aep.sessions(), [{ outcome: 'done', ...work }]);

async function expectConversation(t) {
  const { stdout } = await t.aep.run('show', await t.sessionId());
  for (const line of [
    /× node --test · 1 failed: .*off by a cent/,
    /✓ node --test 2>&1 \| tail -20 · 2 passed/,
    /Done.* · 2 tests passed · 1 file \+1 −1/,
    /✓ make test · passed/,
    /Committed [\da-f]{7} Round totals/,
    /Committed Start the release/,
  ]) {
    t.expectNow('aep show', stdout, line);
  }
}

export const scenarios = [
  {
    name: 'fix-and-commit',
    agents: Object.keys(FIXES),
    expects: 'Failing tests, a fix, passing tests and a commit show as such.',
    isTrusted: true,
    prepare,
    async run(t) {
      await play(t, (work) => expectSession(t, work));
      await expectConversation(t);
      if (!wantsPictures) return;
      const page = await t.openPage();
      await page.getByRole('region', { name: 'Your turn' }).waitFor();
      await takePictures(page, 'outcome-row');
      await openSession(t);
      await t.shows('the commit', CONVERSATION, [/Committed\s+\w{7}\s+Round totals/]);
      await takePictures(page, 'outcomes');
    },
  },
  {
    name: 'fix-and-commit-imported',
    agents: Object.keys(FIXES),
    expects: 'An import of the same work has the same outcomes.',
    isTrusted: true,
    withoutHooks: true,
    prepare,
    async run(t) {
      await play(t, () => undefined);
      await t.say(t.agent.quit);
      await t.terminal.waitForExit();
      if (t.agent.name === 'opencode') backdateMessages(t);
      const { code } = await t.aep.run('history', 'import', '--from', t.agent.aepName);
      t.expectNow('aep history import', code, 0);
      await expectSession(t, AT_THE_END);
      await expectConversation(t);
    },
  },
];
