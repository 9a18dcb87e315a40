import type { Session } from '@aepkit/api';
import { effect } from '@preact/signals';
import { expect, it, onTestFinished, vi } from 'vitest';

import { HOUR_MS } from '../src/format.js';
import { isRecent, now } from '../src/live.js';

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
