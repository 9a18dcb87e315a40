import { realpathSync } from 'node:fs';
import { join } from 'node:path';

import type { Startup } from '@aepkit/adapter-kit';
import { identifyProcess } from '@aepkit/agents/process';
import { SILENT_LOG } from '@aepkit/endpoint';
import { createStateStore } from '@aepkit/endpoint/testing';
import { findProject } from '@aepkit/installation/repository';
import { buildEvent } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, onTestFinished, vi } from 'vitest';

import { typePrompt } from '../../src/launch/first-prompt.js';
import { Launches } from '../../src/launch/launches.js';
import { LOCAL_STARTS, LocalStarts } from '../../src/launch/local-starts.js';
import { Matcher } from '../../src/launch/matcher.js';
import type { StartableAgent } from '../../src/launch/start-agent.js';
import { StartWatcher } from '../../src/launch/start-watcher.js';
import * as terminals from '../../src/terminal/private-terminal.js';
import { fakeLiveSessions, fakePane, freshHome } from '../fakes.js';
import { createRepository } from './machine.js';

const NAME = { agent: 'claude-code', session: 's' };
const startup = { input: { read: () => '' } } as unknown as Startup;

/** Stands in for tmux, with one terminal that shows an empty input. */
function fakeTerminal(members: Partial<terminals.PrivateTerminal> = {}) {
  const terminal = {
    ...NAME,
    socket: 'socket',
    pane: fakePane(),
    ...members,
  } as terminals.PrivateTerminal;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(terminals, 'openPrivateTerminal').mockResolvedValue(terminal.socket);
  vi.spyOn(terminals, 'readPrivateTerminal').mockResolvedValue(terminal);
  vi.spyOn(terminals, 'listPrivateTerminals').mockResolvedValue([terminal]);
  return {
    recordSession: vi.spyOn(terminals, 'recordSession').mockResolvedValue(),
    recordTyping: vi.spyOn(terminals, 'recordTyping').mockResolvedValue(),
  };
}

it('a first prompt waits for the input to stay empty, and is tried three times', async () => {
  const clock = fakeClock();
  fakeTerminal();
  const guard = vi.fn().mockResolvedValue(false);
  const { signal } = new AbortController();
  const outcome = typePrompt('socket', startup, { prompt: 'Hi', signal, guard });
  await clock.advance(1000);
  expect(guard).not.toHaveBeenCalled();
  await clock.advance(10_000);
  expect(guard).toHaveBeenCalledTimes(3);
  expect(await outcome).toBe('not-taken');
});

it.for([
  ['timeout', 'rejected'],
  ['failed', 'exited'],
])("if reading the screen ends with %s, the prompt's outcome is %s", async ([code, expected]) => {
  const clock = fakeClock();
  fakeTerminal({ pane: fakePane({ read: vi.fn().mockRejectedValue({ code }) }) });
  const { signal } = new AbortController();
  const outcome = typePrompt('socket', startup, { prompt: 'Hi', signal }).catch(() => 'rejected');
  await clock.advance(1000);
  expect(await outcome).toBe(expected);
});

it('nothing is typed for a caller who has lost the right to start sessions', async () => {
  const clock = fakeClock();
  const { recordTyping } = fakeTerminal();
  const launches = new Launches({
    data: '',
    isLive: () => true,
    findSessionId: vi.fn(),
    log: SILENT_LOG,
  });
  const agent = { name: NAME.agent, file: '/bin/claude', startup } as StartableAgent;
  const plan = {
    agent,
    folder: '/shop',
    args: [],
    env: {},
    prompt: 'Hi',
    isStillAllowed: () => false,
  };
  await launches.start('1', () => Promise.resolve(plan));
  await clock.advance(10_000);
  expect(launches.get('1')?.message).toContain('no longer start');
  expect(recordTyping).not.toHaveBeenCalled();
});

it.for([
  ['plain', 1],
  ['a|b;', 0],
] as const)('the session id %s is passed to tmux %d times', async ([session, count]) => {
  const { recordSession } = fakeTerminal({ session });
  const sessions = fakeLiveSessions();
  const matcher = new Matcher({ data: '', sessions, onFirstSession: vi.fn() });
  sessions.set({ ...NAME, session });
  await matcher.poll();
  expect(recordSession).toHaveBeenCalledTimes(count);
});

it.for([
  [false, 1],
  [true, 0],
] as const)(
  'a session (started remotely: %s) counts as %d local starts',
  async ([isRemote, count]) => {
    fakeTerminal({ isRemote });
    const home = await freshHome();
    const cwd = createRepository(join(realpathSync.native(home.path), 'shop'));
    const starts = new LocalStarts(await createStateStore(home.path).open(LOCAL_STARTS));
    const session = fakeLiveSessions().set(NAME, { process: identifyProcess(process.pid) });
    const watcher = new StartWatcher({ data: home.file('data'), starts, log: SILENT_LOG });
    watcher.create(session).onEvent?.(buildEvent({ type: 'session.started', data: { cwd } }));
    await starts.settled();
    expect(starts.find(NAME.agent, await findProject(cwd), 's')).toHaveLength(count);
  },
);
