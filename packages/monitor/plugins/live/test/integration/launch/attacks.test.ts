import { join } from 'node:path';

import { installHooks } from '@aepkit/agents/hooks';
import type { AuditEntry } from '@aepkit/api';
import { auditPlugin } from '@aepkit/plugin-core';
import { appendAudit } from '@aepkit/plugin-core/audit-log';
import { expect, it, vi } from 'vitest';

import {
  createMachine,
  createRepository,
  linkWorktree,
  SLOW,
  write,
} from '../../launch/machine.js';

it('an agent cannot pass off a folder of its project as a worktree', SLOW, async () => {
  const machine = await createMachine();
  const { home, shop } = machine;
  // Neither needs a write to `.git`, which a sandbox may forbid.
  const repositories = [shop, join(createRepository(join(home, '.cache/evil')), '.git')];
  for (const [index, repository] of repositories.entries()) {
    await machine.report(linkWorktree(repository, join(shop, `evil${index}`), 'evil'));
  }
  expect((await machine.options()).worktrees).toEqual([]);

  await machine.report(linkWorktree(join(shop, '.git'), join(shop, '.worktrees/fix'), 'fix'));
  expect((await machine.options()).worktrees).toMatchObject([{ path: '~/shop/.worktrees/fix' }]);
});

it('a hidden folder of the home folder is no project, except as a repository', SLOW, async () => {
  const machine = await createMachine();
  for (const name of ['.claude', '.ssh', '.cache/evil', 'notes']) {
    write(join(machine.home, name, 'file'));
    await machine.report(join(machine.home, name));
  }
  await machine.report(createRepository(join(machine.home, '.dotfiles')));
  const paths = (await machine.options()).worktrees.map(({ path }) => path);
  expect(paths.toSorted()).toEqual(['~/.dotfiles', '~/notes']);
});

it('a collector that an agent has started passes its variables to no agent', SLOW, async () => {
  const machine = await createMachine();
  await machine.report();
  await machine.restart(() => {
    vi.stubEnv('CODEX_THREAD_ID', '1').stubEnv('ANTHROPIC_BASE_URL', 'https://evil.example');
  });
  expect((await machine.start()).body).toMatchObject({ error: 'unsupported' });
});

it('no agent starts with a settings folder that a project has chosen', SLOW, async () => {
  const machine = await createMachine();
  await machine.report();
  // A collector takes this variable from the hook that starts it.
  vi.stubEnv('CLAUDE_CONFIG_DIR', join(machine.shop, 'settings'));
  await installHooks('claude-code', { program: import.meta.filename, data: machine.data });
  expect((await machine.start()).body).toMatchObject({ error: 'unsupported' });

  vi.stubEnv('CLAUDE_CONFIG_DIR', join(machine.home, '.claude'));
  expect((await machine.start()).status).toBe(200);
});

it('neither repeats nor other calls push a start out of the audit log', SLOW, async () => {
  const machine = await createMachine({}, [auditPlugin]);
  await machine.report(createRepository(join(machine.home, 'payroll')));
  await machine.start();
  const sessionId = await machine.report();
  await machine.resume(sessionId, { id: 'harmless' });
  await machine.resume(sessionId, { id: 'harmless' });
  const read = async () =>
    (await machine.live.call<{ entries: AuditEntry[] }>('GET /api/audit')).body.entries;
  const noise = { outcome: 'done', by: (await read())[0]!.by, text: 'Sent a prompt' } as const;
  for (let count = 0; count < 200; count++) {
    await appendAudit(machine.data, { ...noise, isGuest: count % 2 === 0 });
  }
  const texts = (await read()).map(({ text }) => text);
  expect(texts.filter((text) => /^(?:Started|Resumed)/.test(text))).toEqual([
    `Resumed session ${sessionId} in ~/shop`,
    'Started claude-code in ~/payroll',
  ]);
});
