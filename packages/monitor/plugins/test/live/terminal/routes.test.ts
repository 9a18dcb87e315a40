import { OWNER } from '@aepkit/access';
import { ANONYMOUS } from '@aepkit/access/internal/principal';
import type { Observation } from '@aepkit/adapters/kit';
import { type Caller, fakeService, startPlugins } from '@aepkit/endpoint/testing';
import { DATA_FOLDER, HISTORY } from '@aepkit/history/storage';
import { expect, it, onTestFinished, vi } from 'vitest';

import { apiPlugin } from '../../../src/core/index.js';
import { LIVE_SESSIONS } from '../../../src/live/session/services.js';
import * as panes from '../../../src/live/terminal/find-pane.js';
import { FIND_TERMINAL, terminalPlugin } from '../../../src/live/terminal/index.js';
import { parseLines } from '../../../src/live/terminal/screen.js';
import { fakeLiveSessions, fakePane, fakeSessions } from '../fakes.js';

const NAME = { agent: 'codex', session: 'own' };
const RESUME = String.raw`cd '/srv/it'\''s' && codex resume own`;

async function start(sender = OWNER) {
  const summary = {
    sessionId: 1,
    ...NAME,
    sender,
    activity: { folder: "/srv/it's", label: 'Stored' },
  };
  const live = fakeLiveSessions();
  live.set(NAME, { process: 'agent' });
  const focusPane = vi.fn(() => Promise.resolve(true));
  const findPane = vi.spyOn(panes, 'findPane').mockResolvedValue(fakePane({ focus: focusPane }));
  const endpoint = await startPlugins(
    [
      apiPlugin,
      fakeService(HISTORY, { sessions: fakeSessions(() => [summary]) }),
      fakeService(LIVE_SESSIONS, live),
      fakeService(DATA_FOLDER, '/nowhere'),
      terminalPlugin,
    ],
    { settings: { 'local-read': 'metadata' } },
  );
  onTestFinished(async () => {
    findPane.mockRestore();
    await endpoint.close();
  });
  return {
    live,
    focusPane,
    findPane,
    endpoint,
    read: async (as?: Caller) => (await endpoint.call('GET /api/sessions/1/terminal', { as })).body,
    focus: async (as?: Caller) =>
      (await endpoint.call('POST /api/sessions/1/terminal/focus', { as })).body,
  };
}

it('the owner gets the pane, a reader only the resume command, and a stranger neither', async () => {
  const { read, findPane } = await start();
  expect(await read('anonymous')).toEqual({ terminal: null, resumeCommand: null });
  expect(await read({ scopes: ['observe'] })).toEqual({ terminal: null, resumeCommand: RESUME });
  expect(findPane).not.toHaveBeenCalled();
  expect(await read()).toEqual({
    terminal: { program: 'tmux', name: 'work:0.0', socket: '/tmp/tmux', pane: '%1' },
    resumeCommand: RESUME,
  });
});

it.for([
  ['laptop', RESUME],
  [ANONYMOUS, null],
] as const)(
  "a session of %s never gets the pane of the owner's",
  async ([sender, resumeCommand]) => {
    const { read, focus } = await start(sender);
    expect(await read()).toEqual({ terminal: null, resumeCommand });
    expect(await focus()).toMatchObject({ error: 'no-terminal' });
  },
);

it("another sender's session is as unknown as one that does not exist", async () => {
  const { read, focus, endpoint } = await start();
  const as: Caller = { scopes: ['observe', 'control'], ownSessions: true };
  const { body } = await endpoint.call('GET /api/sessions/2/terminal');
  expect(body).toMatchObject({ error: 'unknown-session' });
  expect([await read(as), await focus(as)]).toEqual([body, body]);
});

it('focus fails if the terminal does, or if the process of the agent is unknown', async () => {
  const { focus, focusPane, live } = await start();
  expect(await focus()).toEqual({ shown: true, attachCommand: 'tmux attach' });
  focusPane.mockRejectedValueOnce(new Error('no server'));
  expect(await focus()).toMatchObject({ error: 'no-terminal' });
  live.set(NAME);
  expect(await focus()).toMatchObject({ error: 'no-terminal' });
});

const titled = (title: string) => ({ lines: parseLines('› '), cursorLine: 0, title });

it.for([
  ['the title has its name', 'Orders | shop', { name: 'Orders' }, 'idle'],
  ['the title has its stored name', 'Stored | shop', {}, 'idle'],
  ['the title has another name', 'Stored | shop', { name: 'Orders' }, undefined],
  ['another session shares it', 'Orders | shop', { name: 'Orders', isNameShared: true }, undefined],
] as const)('a pane shows a session or not when %s', async ([, title, observed, state]) => {
  const { endpoint, live } = await start();
  live.set(NAME, { process: 'agent', observe: () => ({ state: 'idle', since: 0, ...observed }) });
  const pane = await endpoint.service(FIND_TERMINAL)?.(NAME);
  expect(pane?.readState(titled(title))).toBe(state);
});

it('a pane tells the state of its agent at the moment of asking', async () => {
  const { endpoint, live } = await start();
  const pane = await endpoint.service(FIND_TERMINAL)?.(NAME);
  const screen = titled('Stored | shop');
  const states = (['idle', 'busy', 'waiting', 'unknown', 'gone'] as const).map((state) => {
    live.set(NAME, { observe: (): Observation => ({ state, since: 0 }) });
    return pane?.readState(screen);
  });
  live.end(NAME);
  expect(states).toEqual(['idle', 'active', 'active', undefined, undefined]);
  expect(pane?.readState(screen)).toBeUndefined();
});

it.for([
  ['has none', undefined],
  ['takes no keys', fakePane({ acceptsKeys: () => Promise.resolve(false) })],
] as const)(
  "another process's pane is used if the latest %s, except for its turn",
  async ([, latest]) => {
    const { endpoint, live, findPane } = await start();
    const other = fakePane({ attachCommand: 'other' });
    findPane.mockImplementation((process) => Promise.resolve(process === 'other' ? other : latest));
    live.set(NAME, {
      process: 'latest',
      otherProcesses: ['other'],
      observeProcess: (process) => ({ state: process === 'other' ? 'idle' : 'busy', since: 0 }),
    });
    const find = endpoint.service(FIND_TERMINAL)!;
    const pane = await find(NAME);
    expect([pane?.attachCommand, pane?.readState(titled('Stored | shop'))]).toEqual([
      'other',
      'idle',
    ]);
    expect((await find(NAME, { isForTurn: true }))?.attachCommand).toBe(latest?.attachCommand);
  },
);
