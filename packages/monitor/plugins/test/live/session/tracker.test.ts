import { join } from 'node:path';

import { identifyProcess } from '@aepkit/agents/process';
import { tempDir } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, vi } from 'vitest';

import { LiveCheckout } from '../../../src/live/session/live-checkout.js';
import { LiveTranscript } from '../../../src/live/session/live-transcript.js';
import type { SavedSession } from '../../../src/live/session/saved-sessions.js';
import { Tracker } from '../../../src/live/session/tracker.js';
import { freshHome } from '../fakes.js';
import { createRepository, write } from '../launch/machine.js';

function createTracker(members: Partial<SavedSession> = {}, format: object = {}) {
  const saved = { agent: 'claude-code', session: 's', ...members } as SavedSession;
  const sources = { format, observer: () => ({ state: 'busy', since: 0 }) };
  return new Tracker(saved, sources as never, 0);
}

it('a reopened session is idle, whatever its transcript ends with', () => {
  expect(createTracker({ isReopened: true }).observe().state).toBe('idle');
});

it.for([true, false])(
  'an open transcript places queued prompts if its format can: %s',
  (showsQueue) => {
    const tracker = createTracker({}, { showsQueue });
    vi.spyOn(tracker.transcript!, 'isOpen', 'get').mockReturnValue(true);
    expect(tracker.readsQueue(() => tracker.observe())).toBe(showsQueue);
  },
);

it('a rewind is only looked for once the agent has had time to write its new file', async () => {
  const clock = fakeClock();
  const tracker = createTracker({ process: identifyProcess(process.pid) });
  vi.spyOn(tracker.transcript!, 'findRewound').mockResolvedValue('new.jsonl');
  tracker.end();
  expect(await tracker.resumeIfRewound()).toBe(false);
  await clock.advance(1000);
  expect(await tracker.resumeIfRewound()).toBe(true);
});

it('a checkout is read again after a hook call, unless its folder is gone', async () => {
  fakeClock();
  await using dir = await tempDir();
  const shop = createRepository(dir.file('shop'));
  const checkout = new LiveCheckout();
  expect(await checkout.findChange(shop)).toEqual({ hasMoved: true, branch: 'main' });
  write(join(shop, '.git/HEAD'), 'ref: refs/heads/fix\n');
  expect(await checkout.findChange(shop)).toEqual({});
  checkout.hookCalled();
  expect(await checkout.findChange(join(shop, 'gone'))).toEqual({});
  checkout.hookCalled();
  expect(await checkout.findChange(shop)).toEqual({ hasMoved: false, branch: 'fix' });
});

it('lines are read once, and subagents are only searched for after growth, at intervals', async () => {
  const clock = fakeClock();
  const home = await freshHome();
  vi.stubEnv('CLAUDE_CONFIG_DIR', home.path);
  const path = home.file('projects/shop/s.jsonl');
  const reader = { read: vi.fn(() => []), subagents: vi.fn() };
  const transcript = new LiveTranscript('claude-code', { createReader: () => reader } as never, 0);
  const poll = async (afterMs: number, text?: string) => {
    await clock.advance(afterMs);
    if (text !== undefined) write(path, text);
    await transcript.open('s', path);
    await Array.fromAsync(transcript.readNewSteps(true, () => false));
    return { lines: reader.read.mock.calls.length, searches: reader.subagents.mock.calls.length };
  };
  expect(await poll(5000, '{}\n')).toEqual({ lines: 1, searches: 1 });
  expect(await poll(0, '{}\n{}\n')).toEqual({ lines: 2, searches: 1 });
  expect(await poll(5000)).toEqual({ lines: 2, searches: 2 });
  expect(await poll(5000)).toEqual({ lines: 2, searches: 2 });
});
