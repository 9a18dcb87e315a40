import type { JsonObject } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import {
  buildActivity,
  guessProject,
  isProjectNamed,
  nameProjects,
} from '../../src/activity/index.js';
import { writer } from './events.js';

type Told = readonly [type: string, data: JsonObject, at?: number];

function read(...told: Told[]) {
  const write = writer();
  const events = told.map(([type, data, at = 0]) => write(type, { data, at }));
  const { source = '', session = '' } = events[0] ?? {};
  const branches: (string | null)[] = [];
  const activity = buildActivity(source, session, events, ({ kind, row }) => {
    if (kind === 'usage') branches.push(row.branch);
  });
  return { ...activity, branchesOfUsage: branches };
}

const start = (cwd: string): Told => ['session.started', { cwd }];
const project = (data: JsonObject): Told => ['x.a.session.project', data];

it.each([
  ['~/shop', '~/shop', '~/shop'],
  ['~/shop/', '~/shop', '~/shop'],
  ['/', '/', '/'],
  ['C:\\', 'C:\\', 'C:\\'],
  ['~/shop/.claude/worktrees/otter/src', '~/shop', '~/shop/.claude/worktrees/otter'],
  ['~/shop/.worktrees/fix', '~/shop', '~/shop/.worktrees/fix'],
  ['~/shop.worktrees/fix', '~/shop', '~/shop.worktrees/fix'],
  ['C:\\shop\\.qwen\\worktrees\\a', 'C:\\shop', 'C:\\shop\\.qwen\\worktrees\\a'],
  ['~/.codex/worktrees/ab/shop', '~/.codex/worktrees/shop', '~/.codex/worktrees/ab/shop'],
  [
    '~/conductor/workspaces/shop/lima/src',
    '~/conductor/workspaces/shop',
    '~/conductor/workspaces/shop/lima',
  ],
  ['~/.cursor/worktrees/shop/ab', '~/.cursor/worktrees/shop', '~/.cursor/worktrees/shop/ab'],
  ['/home/al/.worktrees/shop', '/home/al/.worktrees/shop', '/home/al/.worktrees/shop'],
  ['~/code/worktrees/fix', '~/code/worktrees/fix', '~/code/worktrees/fix'],
])('the path %s suggests the project %s', (folder, expected, worktree) => {
  expect(guessProject(folder)).toEqual({ project: expected, worktree });
});

it('a session has no project without a folder', () => {
  expect(read(['session.started', {}], project({}))).toMatchObject({ project: null });
});

it('a session stays in the project in which it began', () => {
  expect(read(start('~/shop'), start('~/blog'))).toMatchObject({
    project: '~/shop',
    folder: '~/blog',
    isProjectRecorded: false,
  });
});

it('a session remembers that it has left more folders than it can list', () => {
  const { earlierFolders } = read(...Array.from({ length: 30 }, (_, i) => start(`~/${i}`)));
  expect([earlierFolders?.[0], earlierFolders?.at(-1)]).toEqual(['~/0', '']);
  expect(earlierFolders).toHaveLength(21);
});

it('a recorded project replaces an inferred one, and is never replaced itself', () => {
  const activity = read(
    start('~/fix'),
    project({ project: '~/guess' }),
    project({ project: '~/shop', worktree: '~/fix', recorded: true }),
    project({ project: '~/shop', worktree: '~/next', recorded: true }),
    project({ project: '~/shop', worktree: '~/guess' }),
    project({ project: '~/other', worktree: '~/other', recorded: true }),
  );
  expect(activity).toMatchObject({
    project: '~/shop',
    worktree: '~/next',
    isProjectRecorded: true,
  });
});

it('tokens count for the branch of their time, even if they arrive later', () => {
  const usage = (at: number): Told => ['x.a.run.usage', { models: [{ input: 1 }] }, at];
  const branch = (name: string, at: number): Told => ['x.a.session.branch', { branch: name }, at];
  const activity = read(
    branch('main', 10),
    branch('fix', 30),
    branch('.invalid', 35),
    usage(5),
    usage(20),
    usage(40),
  );
  expect(activity.branchesOfUsage).toEqual(['main', 'main', 'fix']);
});

it('projects with the same folder name get as many parents as it takes', () => {
  const names = nameProjects([
    '~/acme/web',
    'C:\\globex\\web',
    '~/a/x/api',
    '~/b/x/api',
    '/srv/shop.git',
    '/app',
    '/srv/app',
    '~',
    '/',
    '~',
  ]);
  expect([...names.values()].join(' ')).toBe(
    'acme/web globex/web a/x/api b/x/api shop /app srv/app ~ /',
  );
});

it('a typed name fits whole folders at the end of a project', () => {
  const fits = (name: string) => isProjectNamed('~/acme/web', name);
  expect(['web', 'Acme/Web', 'eb', 'acme', ''].filter(fits)).toEqual(['web', 'Acme/Web']);
});

it('a typed name fits a project whether its accents are composed or decomposed', () => {
  expect(isProjectNamed('~/cafe\u0301', 'Caf\u00e9')).toBe(true);
  expect(isProjectNamed('~/caf\u00e9', 'cafe\u0301')).toBe(true);
  expect(isProjectNamed('~/cafe\u0301', 'cafe')).toBe(false);
});
