import type { HookAdapter, TranscriptStep } from '@aepkit/adapter-kit';
import { expect, it, vi } from 'vitest';

import type { SavedSession } from '../../src/session/saved-sessions.js';
import { storeMissedCalls, type TranscriptDeps } from '../../src/session/store-steps.js';

it.each([
  ['ours', true],
  ['unknown', true],
  ['theirs', false],
])('a prompt in the transcript of the session %s is added to ours: %s', async (id, isAdded) => {
  const adapter = { runStartedAt: () => undefined, place: () => [] } as unknown as HookAdapter;
  const readStep = vi.fn();
  const deps = {
    readStep,
    flushSpools: () => Promise.resolve(),
    hookIngest: { add: (_: unknown, create: (given: HookAdapter) => unknown) => create(adapter) },
    history: { sessions: ({ session = '' }) => (session === 'unknown' ? [] : [{ session }]) },
  } as unknown as TranscriptDeps;
  const step: TranscriptStep = {
    id: 'prompt',
    time: 1,
    payload: { session_id: id, hook_event_name: 'UnannouncedPrompt' },
    events: [{ type: 'run.started' }],
  };

  await storeMissedCalls(deps, { agent: 'claude-code', session: 'ours' } as SavedSession, [step]);
  expect(readStep).toHaveBeenCalledTimes(isAdded ? 1 : 0);
});
