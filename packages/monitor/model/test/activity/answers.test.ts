import type { AepEvent, JsonObject } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import {
  buildActivity,
  type Call,
  computeOutcome,
  computeStatus,
  type Request,
} from '../../src/activity/index.js';
import { SOURCE, START, writer } from './events.js';

type Later = readonly [type: string, data?: JsonObject];

const SENT: Later = ['control.accepted', { option: 'deny', by: 'desk' }];
const DENIED: Later = ['attention.answered', { answer: { option: 'deny' }, via: 'control' }];
const ALLOWED: Later = ['attention.answered', { answer: { option: 'allow' }, via: 'oob' }];

/** Reads a call that asks at second 2, and the Events that follow it, a second apart. */
function readAfterAsking(...later: readonly Later[]) {
  const event = writer();
  const events: AepEvent[] = [
    event('run.started'),
    event('tool.requested', { id: 'call' }),
    event('attention.requested', { id: 'request', cause: 'call' }),
    ...later.map(([type, data = {}]) =>
      event(type, type.includes('tool.') ? { cause: 'call', data } : { subject: 'request', data }),
    ),
  ];
  const rows = new Map<string, unknown>();
  const activity = buildActivity(SOURCE, 's', events, ({ kind, row }) => rows.set(kind, row));
  return { activity, request: rows.get('request') as Request, call: rows.get('call') as Call };
}

it('an answer is sent after its ack, and unconfirmed 30 seconds later', () => {
  const { activity, request, call } = readAfterAsking(SENT);
  expect(request).toMatchObject({ call: 1, answer: 'deny', answeredBy: 'desk' });
  expect(computeOutcome(request, START + 32_999)).toBe('sent');
  expect(computeOutcome(request, START + 33_000)).toBe('unconfirmed');
  expect(computeStatus(activity, START + 4000).state).toBe('working');
  expect(call.outcome).toBe('running');
});

it('the wait for a person ends when the answer is sent, and counts once', () => {
  const { activity, request } = readAfterAsking(SENT, DENIED);
  expect(request).toMatchObject({ outcome: 'answered', settledAt: START + 3000 });
  expect(activity.waitedMs).toBe(1000);
});

it('the answer that the agent has applied replaces the one that was sent', () => {
  const { request, call } = readAfterAsking(SENT, ALLOWED, ['tool.completed']);
  expect(request).toMatchObject({ answer: 'allow', answeredBy: null, answeredVia: 'oob' });
  expect(call.outcome).toBe('completed');
});

it.each(['attention.resolved', 'attention.timeout', 'session.ended'])(
  'a sent answer stays unconfirmed if %s ends its request',
  (type) => {
    const { request, call } = readAfterAsking(SENT, [type]);
    expect(request.outcome).toBe('unconfirmed');
    expect(call.outcome).not.toBe('denied');
  },
);

it.each([
  ['run.finished', 'denied'],
  ['x.a.tool.unfinished', 'denied'],
  ['tool.failed', 'denied'],
  ['tool.completed', 'completed'],
])('a call that a person has denied, followed by %s, is %s', (type, outcome) => {
  const { activity, call } = readAfterAsking(DENIED, [type]);
  expect([call.outcome, activity.failedCalls]).toEqual([outcome, 0]);
});

it("a second ack doesn't replace the answer that was sent", () => {
  const event = writer();
  const { openRequests } = buildActivity(SOURCE, 's', [
    event('attention.requested', { id: 'q' }),
    event('control.accepted', { subject: 'q', data: { option: 'deny' } }),
    event('control.accepted', { subject: 'q', data: { option: 'allow' } }),
  ]);
  expect(openRequests).toMatchObject([{ outcome: 'sent', answer: 'deny' }]);
});
