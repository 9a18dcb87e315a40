import type { AepEvent } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import { coversFile } from '../../src/activity/changed-files.js';
import { describeWork } from '../../src/activity/index.js';
import { call, edit, NEXT_TURN, play, type Played, read, run, toEvents } from './work.js';

const made = (files: number): string =>
  `[main 1a2b3c4] Fix\n ${files} files changed, 2 insertions(+)`;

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
    session: ['done', 'edited after tests', '2 files', 'unfinished'],
  });
});

it.each([
  ['D:/shop/scratch.js', true],
  ['D:/shop/', true],
  ['D:/shop/*.js', true],
  ['D:/*.js', false],
  ['D:/sho', false],
])('removing %s covers a file that was written with backslashes: %s', (path, expected) => {
  expect(coversFile({ effect: 'remove', paths: [path] }, 'D:\\shop\\scratch.js')).toBe(expected);
});
