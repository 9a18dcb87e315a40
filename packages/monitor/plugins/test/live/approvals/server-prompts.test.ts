import { createServer } from 'node:http';
import { PassThrough } from 'node:stream';

import { loadAgent } from '@aepkit/agents';
import { SILENT_LOGGER } from '@aepkit/endpoint/internal';
import { buildEvent, tick } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';
import { WebSocketServer } from 'ws';

import { ServerPrompts } from '../../../src/live/approvals/server-prompts.js';
import { fakeLiveSessions, freshHome } from '../fakes.js';

const HINT = { hook: 'PermissionRequest', payload: {}, isHeld: false };
const PROMPT = { id: '1', time: 1, payload: {} };

/** A session on an agent's server. The test writes the server's states to `states`. */
async function connect({ runs = true } = {}) {
  needs('Unix sockets');
  const home = await freshHome();
  const http = createServer().listen(home.file('socket'));
  new WebSocketServer({ server: http });
  const states = new PassThrough({ objectMode: true });
  states.write({ isWaiting: false, prompts: [] });
  const prompts = { watch: () => states, canAnswer: () => true };
  const steering = { server: { socket: 'socket', runs: () => runs, prompts } };

  const add = vi.fn().mockResolvedValue([]);
  const session = fakeLiveSessions({ hookIngest: { add } }).set({ agent: 'codex', session: 's' });
  Object.assign(session.tracker!, { saved: {}, transcript: { account: home.path } });
  const pending = { request: buildEvent(), result: new Promise(() => undefined), abandon: vi.fn() };
  const deps = {
    agents: [{ ...(await loadAgent('codex')), steering }],
    adapters: new Map([['codex', { read: vi.fn() }]]),
    approvals: { deadline: () => Infinity, take: vi.fn(() => ({ pending })) },
    hookIngest: { take: vi.fn(() => []) },
    reconciler: { catchUp: vi.fn() },
    ignored: { add: vi.fn() },
    logger: SILENT_LOGGER,
  };
  const part = new ServerPrompts(session, deps as never);
  onTestFinished(() => {
    part.close();
    http.close();
  });
  return { ...deps, part, session, states, pending, add };
}

it.for([
  ['PermissionRequest', true, true],
  ['PermissionRequest', false, false],
  ['PreToolUse', true, false],
] as const)(
  'a %s hook (server runs the session: %s) is only a hint: %s',
  async ([hook, runs, isHint]) => {
    const { part } = await connect({ runs });
    expect(await part.takeOver({ ...HINT, hook })).toBe(isHint);
  },
);

it('a prompt is held once, for as long as the server lists it', async () => {
  const { part, states, pending, approvals } = await connect();
  await part.takeOver(HINT);
  for (const prompts of [[PROMPT], [PROMPT], []]) {
    expect(pending.abandon).not.toHaveBeenCalled();
    states.write({ isWaiting: true, prompts });
    await tick();
  }
  expect(approvals.take).toHaveBeenCalledOnce();
  expect(pending.abandon).toHaveBeenCalledOnce();
});

it.for([
  ['open', 1],
  ['closed', 0],
] as const)(
  'losing the server while the session is %s turns %d hints into requests',
  async ([state, count]) => {
    const { part, states, session, hookIngest, ignored, add } = await connect();
    await part.takeOver(HINT);
    if (state === 'closed') await session.close('stopping');
    states.destroy(new Error('gone'));
    await tick();
    expect(hookIngest.take).toHaveBeenCalledTimes(count);
    expect(ignored.add).toHaveBeenCalledTimes(count);
    expect(add).not.toHaveBeenCalled();
  },
);
