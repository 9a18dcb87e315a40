import type { AepEvent } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import { describeWork, isUncommitted } from '../src/index.js';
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

/** For each of the three files: `c` if it's committed, `u` if it isn't, `?` if that's unclear. */
function statesAfter(actions: readonly Action[]): string {
  const { activity } = play(...CHANGES, ...actions);
  const states = PATHS.map((path) => isUncommitted(activity, `${FOLDER}/${path}`));
  return states.map((state) => (state === null ? '?' : 'cu'.charAt(Number(state)))).join('');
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
    'a shell that has moved',
    [run('cd src'), run('git add a.ts && git commit -m Fix', made(1))],
    'cuu',
  ],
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
  ['a quiet commit with a hidden status', [run('git add -A; git commit -qm Fix; true')], '???'],
  ['picked hunks', [run('git add -p src && git commit -m Fix', made(2))], '??u'],
  ['a variable', [run('git add $FILES && git commit -m Fix', made(3))], '???'],
  ['fewer files than expected', [run('git add -A && git commit -m Fix', made(2))], '???'],
  [
    'a commit that is taken back',
    [run('git commit -am Fix', made(2)), run('git reset --soft HEAD~1')],
    '??u',
  ],
  ["someone else's commit", [run('git status', 'nothing to commit, working tree clean')], '???'],
  ['a scratch file that is removed', [run('rm new.ts && git commit -am Fix', made(2))], 'ccc'],
];

it.each(CASES)('%s leaves the right files uncommitted', (_name, actions, expected) => {
  expect(statesAfter(actions)).toBe(expected);
});

it('changes that are thrown away are neither uncommitted nor committed', () => {
  const { activity } = play(edit('a.ts'), run('git checkout -- a.ts'));
  expect(describeWork(activity)).toEqual(['1 file +1 −1']);
});

it('a turn says how it has left its own files, and the session how all are now', () => {
  const { activity, turns } = play(
    ...CHANGES,
    run('git commit -am Fix', made(2)),
    NEXT_TURN,
    edit('src/a.ts'),
    edit('src/a.ts'),
    run('git add -A && git commit -m More', made(2)),
  );
  expect(turns.map(describeWork)).toEqual([
    ['3 files +3 −2', '1 uncommitted'],
    ['1 file +2 −2', 'committed'],
  ]);
  expect(describeWork(activity)).toEqual(['3 files +5 −4', 'committed']);
});

it('a session with more files than it remembers never claims that all are committed', () => {
  const edits = Array.from({ length: 250 }, (_, index) => edit(`f${index}.ts`));
  const { activity } = play(...edits, run('git commit -am Fix', made(250)));
  expect(activity).toMatchObject({ changedFiles: 250, uncommittedFiles: null });
  expect(activity.ledger.files).toHaveLength(200);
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
    session: ['done', 'not retested', '2 files +8 −8', 'uncommitted', 'unfinished'],
  });
});
