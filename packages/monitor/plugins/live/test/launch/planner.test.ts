import { OWNER } from '@aepkit/access';
import { installHooks } from '@aepkit/agents/hooks';
import { createStateStore, fakeService, startPlugins } from '@aepkit/endpoint/testing';
import { sourceUri } from '@aepkit/envelope';
import { ALTERNATIVES, apiPlugin } from '@aepkit/plugin-core';
import { DATA_FOLDER, HISTORY } from '@aepkit/storage';
import { tempDir } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { HOOKS } from '../../src/ingest/hook-principal.js';
import { Launches } from '../../src/launch/launches.js';
import { LOCAL_STARTS, LocalStarts } from '../../src/launch/local-starts.js';
import { obstacle } from '../../src/launch/obstacles.js';
import { checkAgent, Planner } from '../../src/launch/planner.js';
import { launchPlugin } from '../../src/launch/plugin.js';
import { prepareStart } from '../../src/launch/remote-start.js';
import { loadStartableAgents } from '../../src/launch/start-agent.js';
import { REOPEN_SESSION } from '../../src/session/services.js';
import { SESSIONS } from '../../src/session/sessions.js';
import { localHost } from '../../src/shared/summaries.js';
import { FIND_TERMINAL } from '../../src/terminal/index.js';
import { createSessions, freshHome } from '../fakes.js';

const createPlanner = (deps: object) =>
  new Planner({ data: '/nowhere', isOn: () => true, isLive: () => false, ...deps } as never);

it.for([
  ['central', { isCentral: true }],
  ['starting-off', { isOn: () => false }],
] as const)('even the owner is refused with %s', async ([code, deps]) => {
  expect(await createPlanner(deps).checkMachine(HOOKS)).toMatchObject({ code });
});

it.for([
  ['claude-code', '--yolo', 'this session'],
  ['homemade', 's', 'this agent'],
] as const)("the %s session %s can't be resumed", async ([agent, session, culprit]) => {
  const source = sourceUri({ host: localHost(), agent, session });
  const summary = { agent, session, source, sender: OWNER, activity: { folder: null } };
  expect(await createPlanner({}).checkResume(summary as never)).toEqual(
    obstacle('unsupported', culprit),
  );
});

it('an agent can start once it is connected, and only gets the variables that it needs', async () => {
  const home = await freshHome();
  vi.stubEnv('PATH', '').stubEnv('CLAUDE_CONFIG_DIR', undefined);
  vi.stubEnv('LC_TIME', 'C').stubEnv('DB_PASSWORD', 'secret');
  const found = (await loadStartableAgents()).find(({ name }) => name === 'claude-code')!;
  const agent = { ...found, file: '/bin/claude' };
  expect(await checkAgent(agent)).toMatchObject({ code: 'not-connected' });
  await installHooks(agent.name, { program: import.meta.filename, data: home.file('data') });
  expect(await checkAgent(agent)).toBeUndefined();

  const starts = new LocalStarts(await createStateStore(home.path).open(LOCAL_STARTS));
  const { env } = await prepareStart(starts, { agent, folder: home.file('shop') });
  expect([env.LC_TIME, env.DB_PASSWORD]).toEqual(['C', undefined]);
});

it('the first launch is within the limits', () => {
  expect(new Launches({} as never).checkLimits([])).toBeUndefined();
});

it.for([
  [{}, 1],
  [{ store: 'postgres://db/aep' }, 0],
] as const)(
  'with the settings %j, %d sources of handoff suggestions are set',
  async ([settings, count]) => {
    await using dir = await tempDir();
    const setAlternatives = vi.fn();
    await using _ = await startPlugins(
      [
        apiPlugin,
        fakeService(HISTORY, {}),
        fakeService(DATA_FOLDER, dir.path),
        fakeService(SESSIONS, createSessions()),
        fakeService(FIND_TERMINAL, vi.fn()),
        fakeService(REOPEN_SESSION, undefined),
        fakeService(ALTERNATIVES, setAlternatives),
        launchPlugin,
      ],
      { settings },
    );
    expect(setAlternatives).toHaveBeenCalledTimes(count);
  },
);
