import { mkdirSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';

import { LOCAL_PROGRAMS, OWNER } from '@aepkit/access';
import { sourceUri } from '@aepkit/envelope';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { launchPlugin } from '../../../src/launch/plugin.js';
import { listPrivateTerminals } from '../../../src/terminal/private-terminal.js';
import { createMachine, createRepository, SLOW, write } from '../../launch/machine.js';

type Machine = Awaited<ReturnType<typeof createMachine>>;

const errorOf = ({ body }: { readonly body: object }) => (body as { error?: string }).error;

async function listPaths(machine: Machine): Promise<string[]> {
  return (await machine.options()).worktrees.map(({ path }) => path);
}

it('nothing starts until the owner turns it on', SLOW, async () => {
  const machine = await createMachine({ 'start-sessions': undefined });
  const sessionId = await machine.report();
  expect(errorOf(await machine.start())).toBe('starting-off');
  expect(errorOf(await machine.resume(sessionId))).toBe('starting-off');
  expect(await listPrivateTerminals(machine.data)).toEqual([]);
});

it('a collector that shares a database refuses the setting', () => {
  const values = { store: 'postgres://db', 'start-sessions': true };
  expect(() => launchPlugin.check?.(values as never)).toThrow(/no effect together with store/);
});

it("neither a teammate's token nor the key that agents can read starts one", SLOW, async () => {
  const machine = await createMachine();
  const sessionId = await machine.report();
  const teammate = { scopes: ['emit', 'observe', 'control'] } as const;
  for (const as of ['anonymous', 'owner-file', teammate] as const) {
    const responses = [await machine.start({}, as), await machine.resume(sessionId, {}, as)];
    for (const { status } of responses) expect([401, 403]).toContain(status);
  }
  expect(await machine.options(teammate)).toMatchObject({
    obstacle: { code: 'not-owner' },
    worktrees: [],
  });
  expect(await listPrivateTerminals(machine.data)).toEqual([]);
});

it('a caller can name neither a path, a flag, a program nor a command', SLOW, async () => {
  const machine = await createMachine();
  await machine.report();
  const commands = ['!id', '/login', '@~/.ssh/id_rsa', '$skill', '& go', '\n !id', 'exit'];
  const hidden = ['\u200b!id', 'Hi\x1b[201~\r!id', 'Hi\r!id', '', 'x'.repeat(20_001)];
  const cases = [
    [{ worktree: machine.shop }, 'unknown-project'],
    [{ worktree: '~/shop' }, 'unknown-project'],
    [{ agent: '/bin/sh' }, 'unsupported'],
    [{ agent: 'pi' }, 'unsupported'],
    [{ args: ['--dangerously-skip-permissions'] }, 'invalid-body'],
    [{ continues: 99 }, 'unknown-session'],
    ...[...commands, ...hidden].map((prompt) => [{ prompt }, 'invalid-prompt'] as const),
  ] as const;
  for (const [changes, error] of cases) {
    expect([changes, errorOf(await machine.start(changes))]).toEqual([changes, error]);
  }
  for (const id of ['--dangerously-skip-permissions', 'a;', '../other']) {
    expect(errorOf(await machine.resume(await machine.report(machine.shop, id)))).toBe(
      'unsupported',
    );
  }
  rmSync(join(machine.home, '.claude'), { recursive: true });
  expect(errorOf(await machine.start())).toBe('not-connected');
  expect(await listPrivateTerminals(machine.data)).toEqual([]);
});

it("only this machine's own hooks and transcripts make a project known", SLOW, async () => {
  const machine = await createMachine();
  const cwd = createRepository(join(machine.home, 'forged'));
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
    const start = { ...name, source, type: 'session.started', capture: 'full', data: { cwd } };
    await machine.live.emit([buildWire(start).event], sender);
    expect(errorOf(await machine.resume(await machine.findId(name.session)))).toBe('elsewhere');
  }
  const call = { session_id: 'posed', hook_event_name: 'SessionStart', cwd };
  await machine.live.post('claude-code', call, { as: 'owner-file' });
  expect(await listPaths(machine)).toEqual([]);

  await machine.report(cwd);
  expect(await listPaths(machine)).toEqual(['~/forged']);
});

it('an agent that poses as its hook cannot offer a folder that it has prepared', SLOW, async () => {
  const machine = await createMachine();
  const { home, shop, data } = machine;
  const forgedWorktree = join(shop, 'worktree');
  write(join(forgedWorktree, '.git'), `gitdir: ${shop}/.git/worktrees/x`);
  const prepared = [createRepository(join(shop, 'vendor/evil')), forgedWorktree];
  const temporary = createRepository(join(dirname(home), 'temporary'));
  for (const folder of [...prepared, temporary, home, '/', data, join(home, 'missing')]) {
    const error = errorOf(await machine.resume(await machine.report(folder)));
    expect([folder, error]).toEqual([folder, 'unknown-project']);
  }
  expect(await listPaths(machine)).toEqual([]);

  mkdirSync(join(shop, 'src'));
  await machine.hook('moving', 'SessionStart', { cwd: join(shop, 'src') });
  await machine.hook('moving', 'SessionStart', { cwd: createRepository(join(home, 'other')) });
  expect((await machine.options()).worktrees).toMatchObject([{ path: '~/shop', branch: 'main' }]);
});

it('a project that has been swapped for a link is no longer known', SLOW, async () => {
  const machine = await createMachine();
  const sessionId = await machine.report();
  const [worktree] = (await machine.options()).worktrees;
  renameSync(machine.shop, join(machine.home, 'elsewhere'));
  symlinkSync('elsewhere', machine.shop);
  await machine.restart();
  expect(await listPaths(machine)).toEqual([]);
  expect(errorOf(await machine.start({ worktree: worktree?.id }))).toBe('unknown-project');
  expect(errorOf(await machine.resume(sessionId))).toBe('unknown-project');
});
