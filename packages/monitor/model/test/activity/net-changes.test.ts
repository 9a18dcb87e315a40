import { expect, it } from 'vitest';

import {
  addEvent,
  ChangeCounter,
  describeWork,
  emptyActivity,
  needsCount,
  readEventsSync,
} from '../../src/activity/index.js';
import { SOURCE } from './events.js';
import { type Action, call, create, edit, NEXT_TURN, play, run, toEvents } from './work.js';

function replace(path: string, before: string, after: string, line = 1): Action {
  const diff = `@@ -${line} +${line} @@\n-${before}\n+${after}\n`;
  const diffs = [{ path, change: 'modified', form: 'exact', added: 1, removed: 1, diff }];
  return call('Edit', { file_path: path }, 'tool.completed', { result: { diffs } });
}

it('a session and each of its turns count their own net changes', () => {
  const { activity, turns } = play(
    ...[
      create('tax.ts'),
      replace('tax.ts', 'a', 'b'),
      replace('cart.ts', 'a', 'b'),
      create('probe.ts'),
    ],
    ...Array<Action>(6).fill(NEXT_TURN),
    ...[replace('cart.ts', 'b', 'a'), run('rm probe.ts')],
  );
  expect(describeWork(activity)).toEqual(['1 file +1 −0']);
  expect(turns.flatMap(describeWork)).toEqual(['3 files +3 −1', '1 file +1 −1']);
});

it.each([
  ['/tmp/probe.js', 0],
  ['~/.claude/plans/otter.md', 0],
  ['/home/dev/.claude-work/projects/shop/memory/MEMORY.md', 0],
  ['C:\\Users\\dev\\AppData\\Local\\Temp\\probe.js', 0],
  ['.claude/plans/otter.md', 1],
  ['~/.ssh/authorized_keys', 1],
  ['~/.claude/settings.json', 1],
  ['/tmp/../home/dev/.bashrc', 1],
])('writing %s changes %i files', (path, count) => {
  expect(play(create(path)).activity.changedFiles).toBe(count);
});

it.each<[string, number, string?, number?]>([
  ['rm src/probe.ts', 0],
  ['cd src && rm -f "$LOG" *.ts', 0],
  ['rm -rf src/*', 0],
  ['rm -rf ./*', 1],
  ['git rm -f src/{probe,other}.ts', 0],
  ['rm -r src; npm test', 0, '1 failed', 1],
  ['npm test && rm -r src', 1, '1 failed', 1],
  ['rm src; ls', 1, "rm: cannot remove 'src': Is a directory"],
  ['rm *.ts', 1],
  ['rm -rf $OUT', 1],
  ['cd "$(mktemp -d)" && rm -rf src', 1],
  ['git rm --cached src/probe.ts', 1],
])('after %s, a new file counts as %i', (command, count, output = '', code = 0) => {
  expect(play(create('src/probe.ts'), run(command, output, code)).activity.changedFiles).toBe(
    count,
  );
});

it.each(['/tmp/shop', '/private/tmp/shop'])('the files of a project in %s count', (cwd) => {
  const start: Action = [['session.started', { cwd }]];
  expect(play(start, create('/tmp/shop/a.ts'), create('/tmp/b.ts')).activity.changedFiles).toBe(1);
});

it('rm hides neither a file that existed before, nor one that is created again', () => {
  const { activity } = play(edit('a.ts'), create('b.ts'), run('rm a.ts b.ts'), create('b.ts'));
  expect(activity.changedFiles).toBe(2);
});

it('edits that are crafted to be slow to combine have no line counts', () => {
  const undone = (path: string, line: number) => [
    replace(path, 'a', 'b', line),
    replace(path, 'b', 'a', line),
  ];
  const { activity } = play(...undone('far.ts', 9_000_000), ...undone('a.ts', 1));
  expect(describeWork(activity)).toEqual(['2 files']);
});

it.each([
  ['exact', 1, '2 files +2 −2'],
  ['patch', 1, '2 files +2 −2'],
  ['exact', 999, '2 files +1000 −2'],
  // Our comparison may have given up, and replaced every line.
  ['exact', 1000, '2 files'],
  ['replace', 1, '2 files'],
  ['replace-all', 1, '2 files'],
  ['write', 1, '2 files'],
  ['unlisted', 0, '2 files'],
])('a session with a diff of the form %s that adds %i lines has %s', (form, added, expected) => {
  const diff = `@@ -1 +1,${added} @@\n-a\n${'+b\n'.repeat(added)}`;
  const diffs = [{ path: 'b.ts', change: 'modified', form, added, removed: 1, diff }];
  const other = call('Edit', { file_path: 'b.ts' }, 'tool.completed', { result: { diffs } });
  expect(describeWork(play(replace('a.ts', 'a', 'b'), other).activity)).toEqual([expected]);
});

it('an edit needs a count once it has ended, and a single one is counted without its Events', () => {
  const activity = emptyActivity(SOURCE, 's');
  const events = toEvents([replace('a.ts', 'a', 'b')]);
  const end = events.findIndex(({ type }) => type === 'tool.completed');
  for (const event of events.slice(0, end)) addEvent(activity, event);
  expect(needsCount(activity)).toBe(false);

  const changes = events.slice(end).flatMap((event) => addEvent(activity, event));
  expect(needsCount(activity)).toBe(true);

  const edits = changes.flatMap(({ kind, row }) => (kind === 'edit' ? row : []));
  const calls = changes.flatMap(({ kind, row }) => (kind === 'call' ? row : []));
  readEventsSync(new ChangeCounter().count(activity, { edits, calls }), () => expect.unreachable());
  expect(activity.changedFiles).toBe(1);
});

it("editing a scratch file doesn't make a test result stale", () => {
  expect(play(run('pnpm vitest'), edit('/tmp/try.ts')).activity.tests).toBe('passed');
});
