import type { AepEvent } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import { describeWork, listOpenFiles } from '../src/index.js';
import {
  type Action,
  call,
  create,
  edit,
  FOLDER,
  NEXT_TURN,
  play,
  type Played,
  read,
  run,
  toEvents,
} from './work.js';

const made = (files: number): string =>
  `[main 1a2b3c4] Fix\n ${files} files changed, 2 insertions(+)`;
const CHANGES = [edit('src/a.ts'), edit('src/b.ts'), create('new.ts')];
const PATHS = ['src/a.ts', 'src/b.ts', 'new.ts'];

/** For each file: `u` if another session could still undo its changes, or else `c`. */
function statesAfter(actions: readonly Action[]): string {
  const { activity } = play(...CHANGES, ...actions);
  const open = listOpenFiles(activity).map(({ path }) => path);
  return PATHS.map((path) => (open.includes(`${FOLDER}/${path}`) ? 'u' : 'c')).join('');
}

const CASES: [string, Action[], string][] = [
  ['no commit', [run('git add -A')], 'uuu'],
  ['a commit of everything', [run('git add -A && git commit -m "Fix a.ts"', made(3))], 'ccc'],
  ['separate calls', [run('git add .'), run('git commit -m Fix', made(3))], 'ccc'],
  ['a quiet commit', [run('git add . && git commit -qm Fix')], 'ccc'],
  ['-a, which leaves out new files', [run('git commit -am Fix', made(2))], 'ccu'],
  ['add -u', [run('git add -u; git commit -m Fix', made(2))], 'ccu'],
  ['a partial commit', [run('git add src/a.ts new.ts && git commit -m Fix', made(2))], 'cuc'],
  ['a commit of one path', [run('git add -A; git commit -m Fix -- src/b.ts', made(1))], 'ucu'],
  ['a subfolder', [run('cd src && git add . && git commit -m Fix', made(2))], 'ccu'],
  ['a pattern', [run('git add src/*.ts && git commit -m Fix', made(2))], 'ccu'],
  [
    'another repository',
    [run('git -C ../lib add -A && git -C ../lib commit -m Fix', made(9))],
    'uuu',
  ],
  [
    'an unstaged file',
    [run('git add -A; git restore --staged new.ts; git commit -m Fix', made(2))],
    'ccu',
  ],
  [
    'an edit after staging',
    [run('git add -A'), edit('src/a.ts'), run('git commit -m Fix', made(3))],
    'ucc',
  ],
  [
    'an edit after the commit',
    [run('git add -A && git commit -m Fix', made(3)), edit('new.ts')],
    'ccu',
  ],
  [
    'an amend',
    [
      run('git commit -am Fix', made(2)),
      run('git add new.ts && git commit --amend --no-edit', made(3)),
    ],
    'ccc',
  ],
  ['an amend of the message', [run('git commit --amend -m Better', made(4))], 'uuu'],
  ['a hook that rejects', [run('git add -A && git commit -m Fix', 'lint failed', 1)], 'uuu'],
  ['a hidden rejection', [run('git add -A; git commit -m Fix; git log', 'lint failed')], 'uuu'],
  [
    'a retry',
    [run('git add -A && git commit -m Fix', 'lint failed', 1), run('git commit -m Fix', made(3))],
    'ccc',
  ],
  [
    'a push that fails',
    [run('git add -A && git commit -m Fix && git push', `${made(3)}\nfatal: no remote`, 128)],
    'ccc',
  ],
  ['a quiet commit that fails', [run('git add -A && git commit -qm Fix', 'lint failed', 1)], 'uuu'],
  ['a dry run', [run('git commit -a --dry-run')], 'uuu'],
  ['a mention', [run('echo "git commit -am Fix"', made(3))], 'uuu'],
  [
    'a long message',
    [
      run(
        `git add -A && git commit -m "$(cat <<'EOF'\n${"It's (long)\n".repeat(200)}EOF\n)"`,
        made(3),
      ),
    ],
    'ccc',
  ],
  ['a quiet commit with a hidden status', [run('git add -A; git commit -qm Fix; true')], 'uuu'],
  ['a variable', [run('git add $FILES && git commit -m Fix', made(3))], 'ccc'],
  ["someone else's commit", [run('git status', 'nothing to commit, working tree clean')], 'ccc'],
  ['a forced checkout', [run('git checkout -f')], 'ccu'],
  ['a full restore', [run('git restore --staged --worktree .')], 'ccu'],
  ['a forced switch', [run('git switch --discard-changes main')], 'ccu'],
  ['a clean', [run('git clean -fd')], 'uuc'],
  ['a stash', [run('git stash -u')], 'uuu'],
  ['a checkout of what may be a branch', [run('git checkout src')], 'uuu'],
  ['a reset in an unknown folder', [run('cd "$DIR" && git reset --hard')], 'uuu'],
  ['a scratch file that is removed', [run('rm new.ts && git commit -am Fix', made(2))], 'ccc'],
];

it.each(CASES)('%s leaves the right files open', (_name, actions, expected) => {
  expect(statesAfter(actions)).toBe(expected);
});

it.each<[string, string, number, string[]]>([
  ['git commit -m Fix', made(1), 0, ['1a2b3c4 Fix']],
  ['git commit -m "$TITLE"', made(1), 0, ['1a2b3c4 Fix']],
  ['git commit -qam"Fix it\n\nWhy" -m More', '', 0, ['null Fix it']],
  [
    'git commit -q --message=Fix && git log --oneline',
    '1a2b3c4 Fix\n5d6e7f8 Old',
    0,
    ['1a2b3c4 Fix'],
  ],
  ['git commit -qF - <<EOF\nFix\n\nWhy\nEOF\ngit log --oneline', '1a2b3c4 Fix', 0, ['1a2b3c4 Fix']],
  [`cat >a <<A\nText\nA\ngit commit -qm "$(cat <<'B'\nFix\nB\n)"`, '', 0, ['null Fix']],
  ['git commit -m Fix a && git commit -qm More b', made(1), 0, ['1a2b3c4 Fix', 'null More']],
  ['git commit -qm "$TITLE"', '', 0, ['null null']],
  ['git commit -qm Fix', 'lint failed', 1, []],
  ['git commit -qm Fix; git log --oneline', 'lint failed\n5d6e7f8 Old\n1a2b3c4 Fix', 0, []],
  [
    'git commit -qm Fix && git log --oneline -1 && git push',
    '1a2b3c4 Fix\nerror: failed to push some refs',
    1,
    ['1a2b3c4 Fix'],
  ],
  ['git commit -qm Fix; git log --oneline', 'lint failed\n5d6e7f8 Old', 0, []],
  ['git commit -qm Fix; git log --oneline', 'nothing to commit\n1a2b3c4 Fix', 0, []],
  ['git commit -qm Fix --dry-run', '', 0, []],
])('lists the commits of %j with the output %j', (command, output, code, expected) => {
  const { commits } = play(run(command, output, code));
  expect(commits.map(({ ref, title }) => `${ref} ${title}`)).toEqual(expected);
});

it('lists a quiet commit once, whether a transcript confirms it before or after its hook', () => {
  const hooks = call('Bash', { command: 'git commit -qm Fix' }, 'tool.completed', {
    status: 'unknown',
  });
  const status = ['x.codex.tool.status', { status: 'success' }] as const;
  const orders = [hooks, [...hooks, status], hooks.toSpliced(1, 0, status)];
  expect(orders.map((action) => play(action).commits.length)).toEqual([0, 1, 1]);
});

const LONG_SESSION = toEvents([
  edit('sub.ts'),
  run('npm test'),
  run('git commit -am One', made(1)),
  NEXT_TURN,
  ...Array.from({ length: 6 }, () => [edit('a.ts'), run('npm test', '', 1), NEXT_TURN]).flat(),
  run('npm test'),
  edit('sub.ts'),
  call('Bash', { command: 'sleep 9' }, '', {}).slice(0, 1),
]);

function summarize({ activity, turns, calls }: Played): unknown {
  return {
    session: [activity.outcome, ...describeWork(activity), activity.lastCommand?.outcome],
    turns: turns.map((turn) => [turn.outcome, ...describeWork(turn)]),
    calls: calls.toSorted((a, b) => a.startedAt - b.startedAt).map(({ outcome }) => outcome),
  };
}

it.each([
  ['all calls', ({ type }: AepEvent) => type.startsWith('tool.')],
  ["a subagent's edits", ({ data }: AepEvent) => JSON.stringify(data).includes('"Edit"')],
])('the outcomes are the same if %s arrive after the end of all turns', (_name, isLate) => {
  const reordered = [
    ...LONG_SESSION.filter((event) => !isLate(event)),
    ...LONG_SESSION.filter(isLate),
  ];
  expect(summarize(read(reordered))).toEqual(summarize(read(LONG_SESSION)));
  expect(summarize(read(reordered))).toMatchObject({
    session: ['done', 'not retested', '2 files +8 −8', 'unfinished'],
  });
});
