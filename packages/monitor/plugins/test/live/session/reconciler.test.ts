import { hostname } from 'node:os';

import { loadAgent } from '@aepkit/agents';
import { identifyProcess } from '@aepkit/agents/process';
import { SILENT_LOGGER } from '@aepkit/endpoint/internal';
import { buildWire } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, vi } from 'vitest';

import type { HookIngest } from '../../../src/live/ingest/ingest.js';
import { Reconciler, type ReconcilerDeps } from '../../../src/live/session/reconciler.js';
import { Trackers, type TrackersDeps } from '../../../src/live/session/trackers.js';
import { createSessions, freshHome } from '../fakes.js';

const NAME = { agent: 'claude-code', session: 's' };

/** A reconciler that has loaded one saved session. Only its adapter is real. */
async function load(host = hostname()) {
  await freshHome();
  const agent = await loadAgent(NAME.agent);
  const adapter = agent.adapter.create({ host: 'box' });
  const reconcile = vi.spyOn(adapter, 'reconcile');
  const add = vi.fn<HookIngest['add']>(async (_, create) => create(adapter));
  const sessions = createSessions({ hookIngest: { add } });
  const saved = { ...NAME, levels: {}, process: identifyProcess(process.pid) };
  const save = vi.fn().mockResolvedValue(undefined);
  const liveDeps = {
    sessions,
    agents: [agent],
    adapters: new Map([[NAME.agent, adapter]]),
    state: { open: () => ({ value: { host, sessions: [saved] }, onForget: vi.fn(), save }) },
    flushSpools: () => Promise.resolve(),
    checkRequests: () => [],
    logger: SILENT_LOGGER,
  } as unknown as ReconcilerDeps & TrackersDeps;
  const trackers = await Trackers.open(liveDeps);
  const reconciler = new Reconciler({ ...liveDeps, trackers });
  return { reconciler, adapter, reconcile, add, save, tracker: sessions.get(NAME)?.tracker };
}

it("another machine's sessions are not followed", async () => {
  expect((await load('elsewhere')).tracker).toBeUndefined();
});

it('a poll stores what the adapter finds, and saves nothing if no session has changed', async () => {
  const { reconciler, reconcile, add, save } = await load();
  const events = [buildWire()];
  reconcile.mockReturnValue(events);
  await reconciler.pollAll();
  expect(add).toHaveResolvedWith(events);
  expect(save).not.toHaveBeenCalled();
});

it('a round that finds every session already being polled leaves saving to the first', async () => {
  const { reconciler, tracker, save } = await load();
  tracker!.polling = Promise.resolve();
  tracker!.saved.run = 'next';
  await reconciler.pollAll();
  expect(save).not.toHaveBeenCalled();
});

it.for(['session', 'monitor'])('nothing is observed once the %s has ended', async (ended) => {
  const { reconciler, reconcile, tracker } = await load();
  const findChange = vi.spyOn(tracker!.checkout, 'findChange');
  if (ended === 'session') tracker!.end();
  else await reconciler.close();
  await reconciler.pollAll();
  expect(reconcile).not.toHaveBeenCalled();
  expect(findChange).not.toHaveBeenCalled();
});

it('closing does not wait for the rest of a long transcript', async () => {
  const { reconciler, tracker } = await load();
  const readRest = vi.fn();
  vi.spyOn(tracker!.transcript!, 'readNewSteps').mockImplementation(async function* () {
    void reconciler.close();
    yield await Promise.resolve({ steps: [], missedCalls: [] });
    readRest();
  });
  await reconciler.pollAll();
  expect(readRest).not.toHaveBeenCalled();
});

it.for([true, false])(
  'the end of a turn waits for a poll if a call is open: %s',
  async (isOpen) => {
    fakeClock();
    const { reconciler, adapter, reconcile } = await load();
    vi.spyOn(adapter, 'hasOpenCall').mockReturnValue(isOpen);
    await reconciler.beforeCall(adapter.read({ session_id: 's', hook_event_name: 'Stop' }));
    expect(reconcile).toHaveBeenCalledTimes(isOpen ? 1 : 0);
  },
);
