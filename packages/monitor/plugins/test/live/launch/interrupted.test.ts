import '@aepkit/testkit/home-guard';

import { uptime } from 'node:os';

import type { SessionSummary } from '@aepkit/history';
import { expect, it, onTestFinished, vi } from 'vitest';

import { Interrupted } from '../../../src/live/launch/interrupted.js';

const HOUR_MS = 3_600_000;
const BOOTED_AT = Date.now() - uptime() * 1000;
const STARTED_AT = BOOTED_AT - 10 * HOUR_MS;
const SHUT_DOWN_AT = BOOTED_AT - HOUR_MS;

/** When each session ended. */
const ENDS = { 'quit at noon': STARTED_AT + HOUR_MS, 'ended by the shutdown': SHUT_DOWN_AT - 2000 };

/** Runs a monitor before the last boot and another now. Returns what the second one offers. */
async function reboot({ isOrderly }: { isOrderly: boolean }): Promise<string[]> {
  const summaries = Object.entries(ENDS).map(([session, endedAt]) => {
    const activity = { endedAt, recentTurns: [{ startedAt: STARTED_AT }] };
    return { agent: 'codex', session, activity } as unknown as SessionSummary;
  });
  const state = {
    value: undefined as unknown,
    save: (value: unknown) => Promise.resolve(void (state.value = value)),
  };
  const interrupted = new Interrupted({
    state: state as never,
    history: { sessions: () => Promise.resolve(summaries) } as never,
    sessions: { all: () => [], find: () => undefined },
    findSummary: (name) => Promise.resolve(summaries.find((each) => each.session === name.session)),
  });

  onTestFinished(() => void vi.useRealTimers());
  vi.setSystemTime(STARTED_AT);
  await interrupted.load();
  vi.setSystemTime(SHUT_DOWN_AT);
  if (isOrderly) await interrupted.stop();
  vi.useRealTimers();

  await interrupted.load();
  return (await interrupted.list()).map(({ session }) => session);
}

it('after a reboot, it offers the sessions that the shutdown ended', async () => {
  expect(await reboot({ isOrderly: true })).toEqual(['ended by the shutdown']);
});

it('after a power cut, it offers no session that had already ended', async () => {
  expect(await reboot({ isOrderly: false })).toEqual([]);
});
