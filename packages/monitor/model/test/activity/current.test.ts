import { expect, it } from 'vitest';

import { findGroup, findListState, type Group } from '../../src/activity/index.js';

type Session = Parameters<typeof findGroup>[0];

const MINUTE_MS = 60_000;
const DAY = 24 * 60;
const DONE: Session = {
  agent: 'script',
  state: 'your-turn',
  outcome: 'done',
  lastAt: 1000,
  seenAt: 0,
  turn: { endedAt: 1000 },
};
const NEW = { outcome: null, turn: null };
const FAILED = { state: 'ended', outcome: 'failed' } as const;

it.each<[string, Partial<Session>, number, Group | undefined]>([
  ['a request stays for days', { state: 'asks-you' }, 9 * DAY, 'needs-you'],
  ['an unseen result stays while its session is open', {}, DAY, 'your-turn'],
  ['an unseen result leaves when its session ends', { state: 'ended' }, 1, undefined],
  ['an unseen failure stays after its session has ended', FAILED, DAY, 'your-turn'],
  ['an unseen crash stays', { state: 'ended', outcome: 'crashed' }, DAY, 'your-turn'],
  ['an unseen result leaves after a week', {}, 8 * DAY, undefined],
  ['a seen failure leaves when its session ends', { ...FAILED, seenAt: 1000 }, 1, undefined],
  ['a stopped turn is no news', { state: 'ended', outcome: 'stopped' }, 1, undefined],
  ['an idle session stays for 30 minutes', { seenAt: 1000 }, 29, 'your-turn'],
  ['an idle session leaves after 30 minutes', { seenAt: 1000 }, 31, undefined],
  ['a coding agent waits for its first prompt', { ...NEW, agent: 'codex' }, 1, 'your-turn'],
  ['another program without turns waits for nobody', NEW, 1, 'programs'],
  ['a program that asks needs you', { ...NEW, state: 'asks-you' }, 1, 'needs-you'],
  ["the checker's sessions are never listed", { agent: 'aep-conformance' }, 1, undefined],
  ['a silent program leaves after 30 minutes', NEW, 31, undefined],
])('%s', (_title, given, minutes, expected) => {
  expect(findGroup({ ...DONE, ...given }, minutes * MINUTE_MS, new Set(['codex']))).toBe(expected);
});

it.each([
  ['asks-you', 'needs-you'],
  ['working', 'working'],
] as const)(
  'a session in the state %s is listed as %s, whatever its last outcome',
  (state, listed) => {
    const session = { ...DONE, state };
    expect([findGroup(session, 0), findListState(session)]).toEqual([listed, listed]);
  },
);
