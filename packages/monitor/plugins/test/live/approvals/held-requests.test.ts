import { loadAgent } from '@aepkit/agents';
import { buildEvent, buildWire } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, vi } from 'vitest';

import {
  findHoldingSessions,
  fitsRequest,
  reopenIfAnswerIsLost,
  type RequestHistory,
} from '../../../src/live/approvals/held-requests.js';

const NAME = { agent: 'claude-code', session: 's' };

function createHistory(data: object, respondVia = 'control') {
  const stored = buildWire({ ...NAME, type: 'attention.requested', data });
  return {
    caughtUp: () => undefined,
    sessions: () => [NAME],
    rows: () => [{ respondVia }],
    event: () => stored,
  } as unknown as RequestHistory;
}

it.for([
  ['login a to b now', true],
  ['login a; rm b now', false],
] as const)('the call "%s" matches a request with two redacted secrets: %s', ([prompt, fits]) => {
  const request = buildEvent({
    data: { prompt: 'login [REDACTED:secret] to [REDACTED:secret] now' },
  });
  const record = { events: [{ type: 'attention.requested', data: { prompt } }] };
  expect(fitsRequest(record as never, request)).toBe(fits);
});

it.for([
  ['reopens a request whose dialog outlasts its decision', 600_000, 700_000, 2],
  ['gives a recent decision time to arrive', 0, 700_000, 0],
  ['ignores a dialog that opened after the decision', 600_000, 1000, 0],
] as const)('%s', async ([, sentAgo, shownAgo, events]) => {
  fakeClock();
  const adapter = (await loadAgent(NAME.agent)).adapter.create({ host: 'box' });
  adapter.handle({ session_id: 's', hook_event_name: 'SessionStart' });
  vi.spyOn(adapter, 'requests').mockReturnValue([
    { id: 'r', sent: { time: Date.now() - sentAgo } },
  ] as never);
  const seen = { session: 's', state: 'waiting', since: Date.now() - shownAgo } as const;
  const history = createHistory({ kind: 'permission', prompt: 'Go?' });
  expect(await reopenIfAnswerIsLost(history, adapter, seen)).toHaveLength(events);
});

it.for([
  ['control', 'us', [NAME]],
  ['oob', 'us', []],
  ['control', 'them', []],
] as const)(
  'a request answered via %s and held by %s recovers %j',
  async ([via, holder, names]) => {
    const history = createHistory({ held_by: holder }, via);
    expect(await Array.fromAsync(findHoldingSessions(history, 'us'))).toEqual(names);
  },
);
