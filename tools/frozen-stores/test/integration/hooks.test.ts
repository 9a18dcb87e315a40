import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';

import { needs, skipUnless } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { aep, findSession, startMonitor } from '../../src/home.ts';
import {
  callHook,
  type FrozenHooks,
  listAgents,
  withDefaultFolders,
} from '../../src/stores/hooks.ts';
import { findFrozen, thawHome } from '../support.ts';

it.each(findFrozen('hooks'))('keeps the hooks of %s working', async (_, folder) => {
  needs('the programs of Linux');
  skipUnless(/^[\w/.-]+$/.test(tmpdir()), 'a temporary folder whose path needs no quotes');
  const [thawed, { agents, command, prompt }] = await thawHome<FrozenHooks>(folder);
  const home = withDefaultFolders(thawed);
  await using monitor = await startMonitor(home, ['--capture', 'redacted']);

  await expect
    .poll(() => findSession(monitor.api, 'spooled'))
    .toMatchObject({ turn: { prompt, calls: 1 } });
  await callHook(home, command, { session_id: 'new', hook_event_name: 'SessionStart' });
  await findSession(monitor.api, 'new');

  const listed = await listAgents(home);
  for (const { agent, hookCount } of agents) {
    expect(listed.find((each) => each.agent === agent)?.hooks, agent).toHaveLength(hookCount);
  }

  await aep(home, ['agents', 'disconnect', '--all']);
  for (const { path, original } of agents) {
    const text = existsSync(home.file(path)) ? await readFile(home.file(path), 'utf8') : null;
    expect(text, path).toBe(original);
  }
});
