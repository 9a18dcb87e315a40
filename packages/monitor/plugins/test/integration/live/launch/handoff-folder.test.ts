import { mkdirSync, renameSync, symlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';

import { OWNER } from '@aepkit/access';
import { LOCAL_PROGRAMS } from '@aepkit/access/internal/principal';
import { installHooks } from '@aepkit/agents/hooks';
import { sourceUri } from '@aepkit/envelope';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import {
  createMachine,
  createRepository,
  linkWorktree,
  SLOW,
  write,
} from '../../../live/launch/machine.js';

/** Also returns a function that reports a session in a folder, and says where it would continue. */
async function prepare() {
  const machine = await createMachine();
  const findFolder = async (cwd: string) =>
    (await machine.actions(await machine.report(cwd))).folder;
  return { ...machine, findFolder };
}

it("a teammate's token learns nothing about the owner's folders or agents", SLOW, async () => {
  const { live, report } = await prepare();
  const as = { scopes: ['observe', 'control'] } as const;
  const { body } = await live.call(`GET /api/sessions/${await report()}/actions`, { as });
  expect(body).toEqual({ canEnd: false, folder: null, otherAgents: [] });
});

it('the other connected agents are offered, whatever the folder', SLOW, async () => {
  const { home, data, report, actions } = await prepare();
  const sessionId = await report(join(home, 'deleted'));
  expect(await actions(sessionId)).toMatchObject({ otherAgents: [] });
  await installHooks('codex', { program: import.meta.filename, data });
  expect(await actions(sessionId)).toMatchObject({ folder: null, otherAgents: ['codex'] });
});

it("only this machine's own sessions have a folder to continue in", SLOW, async () => {
  const { live, shop, actions, findId, findFolder } = await prepare();
  // Emitters, traces and imported files are stored under one of the first three senders.
  const origins = [
    [LOCAL_PROGRAMS, hostname()],
    ['anonymous', hostname()],
    ['teammate', hostname()],
    [OWNER, 'another-machine'],
  ] as const;
  for (const [index, [sender, host]] of origins.entries()) {
    const name = { agent: 'claude-code', session: `s${index}` };
    const source = sourceUri({ host, ...name });
    const data = { cwd: shop };
    const start = { ...name, source, type: 'session.started', capture: 'full', data };
    await live.emit([buildWire(start).event], sender);
    expect(await actions(await findId(name.session))).toMatchObject({ folder: null });
  }
  expect(await findFolder(shop)).toBe('~/shop');
});

it("an agent that poses as its hook can't offer a folder that it has prepared", SLOW, async () => {
  const { home, shop, data, findFolder } = await prepare();
  write(join(shop, 'worktree/.git'), `gitdir: ${shop}/.git/worktrees/x`);
  const hiddenRepository = join(createRepository(join(home, '.cache/evil')), '.git');
  const folders = [
    join(shop, 'worktree'),
    createRepository(join(shop, 'vendor/evil')),
    // Neither of these needs a write to `.git`, which a sandbox may forbid.
    linkWorktree(shop, join(shop, 'evil0'), 'evil'),
    linkWorktree(hiddenRepository, join(shop, 'evil1'), 'evil'),
    createRepository(join(dirname(home), 'temporary')),
    ...[home, '/', data, join(home, '.claude'), join(home, 'missing')],
  ];
  for (const folder of folders) expect([folder, await findFolder(folder)]).toEqual([folder, null]);
});

it('a worktree and a hidden repository are accepted', SLOW, async () => {
  const { home, shop, findFolder } = await prepare();
  const worktree = linkWorktree(join(shop, '.git'), join(shop, '.worktrees/fix'), 'fix');
  expect(await findFolder(worktree)).toBe('~/shop/.worktrees/fix');
  expect(await findFolder(createRepository(join(home, '.dotfiles')))).toBe('~/.dotfiles');
});

it('a session continues in the project where it began', SLOW, async () => {
  const { home, shop, hook, actions, findId } = await prepare();
  mkdirSync(join(shop, 'src'));
  await hook('moving', 'SessionStart', { cwd: join(shop, 'src') });
  await hook('moving', 'SessionStart', { cwd: createRepository(join(home, 'other')) });
  expect(await actions(await findId('moving'))).toMatchObject({ folder: '~/shop' });
});

it('a project that has been swapped for a link is refused', SLOW, async () => {
  const { home, shop, report, actions } = await prepare();
  const sessionId = await report();
  renameSync(shop, join(home, 'elsewhere'));
  symlinkSync('elsewhere', shop);
  expect(await actions(sessionId)).toMatchObject({ folder: null });
});
