import { setImmediate } from 'node:timers/promises';

import type { Session } from '@aepkit/api';
import { effect } from '@preact/signals';
import { expect, it, onTestFinished, vi } from 'vitest';

import { api } from '../src/api.js';
import { HOUR_MS } from '../src/format.js';
import { isRecent, loadAll, now, questions } from '../src/live.js';

// These files need a browser.
vi.mock('../src/browser-key.js', () => ({}));
vi.mock('../src/route.js', () => ({ ROOT: 'http://localhost/' }));

it('the lists of sessions are checked once a minute, and no session stays recent for more than an hour', () => {
  const session = { state: 'quiet', lastAt: 30_000, pinned: false } as Session;
  const results: boolean[] = [];
  now.value = HOUR_MS - 60_000;
  onTestFinished(effect(() => void results.push(isRecent(session))));
  while (now.value < session.lastAt + HOUR_MS) now.value += 1000;
  expect(results).toEqual([true, false]);
});

it('shows a question that is asked while the sessions load', async () => {
  const open: object[] = [];
  const respond = async (route: string, input?: { state?: string }) => {
    if (route === 'GET /api/agents') return { agents: [] };
    if (route === 'GET /api/requests') return { requests: input?.state ? [] : [...open] };
    await setImmediate();
    open.push({ sessionId: 1, event: 'asked' });
    return { sessions: [], revision: 1, now: 0 };
  };
  const call = vi.spyOn(api, 'call').mockImplementation(respond as typeof api.call);
  onTestFinished(() => call.mockRestore());

  await loadAll();

  expect(questions.value).toMatchObject([{ event: 'asked' }]);
});
