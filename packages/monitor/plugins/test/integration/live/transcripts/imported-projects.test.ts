import { rmSync } from 'node:fs';
import { join } from 'node:path';

import { expect, it } from 'vitest';

import {
  home,
  importAndShow,
  runImport,
  show,
  useImports,
  write,
} from '../../../live/transcripts/imported-home.js';
import { claude } from '../../../live/transcripts/transcript-lines.js';

useImports();

async function findProjects(...folders: string[]) {
  const sessions = folders.map((cwd) => {
    const s = claude();
    write(s.file, s.user(0, 'Fix the header', { cwd }), s.answer(1));
    return s;
  });
  await runImport();
  return (await Promise.all(sessions.map(show))).map(({ project }) => project);
}

it('removed worktrees are grouped by the name in their path, wherever they were', async () => {
  const folders = [
    'worktrees/shop/totals',
    'worktrees/shop/feat/coupons',
    '.herdr/worktrees/blog/one',
  ];
  expect(await findProjects(...folders.map((name) => `/home/al/${name}`))).toEqual([
    '~/worktrees/shop',
    '~/worktrees/shop',
    '~/.herdr/worktrees/blog',
  ]);
});

it('a drive letter in either case is one project', async () => {
  expect(await findProjects('K:\\shop', 'k:\\shop')).toEqual(['K:\\shop', 'K:\\shop']);
});

it("a transcript that moves to a worktree's folder is still one session", async () => {
  const s = claude();
  const first = [s.user(0, 'Fix the total'), s.answer(1)];
  write(s.file, first);
  await runImport();
  rmSync(join(home, s.file));
  const cwd = '/srv/shop/.claude/worktrees/totals';
  const moved = { type: 'relocated', sessionId: s.id, relocatedCwd: cwd };
  write(
    s.file.replace('-shop/', '-shop--totals/'),
    first,
    moved,
    s.user(5, 'Here', { cwd }),
    s.answer(6),
  );
  expect(await importAndShow(s)).toMatchObject({
    project: '/srv/shop',
    inputTokens: 200,
    turns: [{}, {}],
  });
});
