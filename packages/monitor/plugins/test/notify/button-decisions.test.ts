import '@aepkit/testkit/home-guard';

import type { History } from '@aepkit/history';
import { CONFIRM_WITHIN_MS } from '@aepkit/model/activity';
import { RouteError } from '@aepkit/plugin';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';

import type { Decide } from '../../src/core/index.js';
import {
  awaitConfirmation,
  createFailureMessage,
  sendDecision,
} from '../../src/notify/button-decisions.js';

const DECISION = { sessionId: 7, event: 'request', option: 'deny' };
const CONFIRMED = { ...DECISION, outcome: 'answered', answeredVia: 'control' };

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function fakeHistory(requests: readonly (typeof CONFIRMED)[]): Pick<History, 'rows'> {
  const rows = (_table: string, query: { sessionId: number }) =>
    Promise.resolve(requests.filter(({ sessionId }) => sessionId === query.sessionId));
  return { rows: rows as History['rows'] };
}

it('a button decides as a caller who cannot read previews or change settings', async () => {
  const decide = vi.fn<Decide>().mockResolvedValue(undefined);
  await sendDecision(decide, DECISION);

  expect(decide.mock.calls).toMatchObject([
    [
      {
        name: 'aepkit-notification',
        sessionId: 7,
        event: 'request',
        decision: { option: 'deny' },
        principal: { ceiling: 'redacted', scopes: new Set(['observe', 'control']) },
      },
    ],
  ]);
});

it('tells why a decision was refused, but keeps the text of other errors private', async () => {
  const refusal = new RouteError(409, 'settled', 'it has ended');
  await expect(sendDecision(() => Promise.reject(refusal), DECISION)).rejects.toBe(refusal);

  expect(JSON.stringify(createFailureMessage(refusal))).toContain('It has ended.');
  const failure = JSON.stringify(createFailureMessage(new Error('/home/ada/secret')));
  expect(failure).toContain('The monitor ran into an error');
  expect(failure).not.toContain('secret');
});

it("gives an agent's reason for a rejection, but not its own words", () => {
  const members = { outcome: { type: 'rejected', reason: 'busy', detail: 'the secret plan' } };
  const rejection = new RouteError(409, 'not-accepted', 'the secret plan', { members });
  const message = JSON.stringify(createFailureMessage(rejection));
  expect(message).toContain("it's busy");
  expect(message).not.toContain('secret');
});

it.each([
  [{}, undefined],
  [{ answeredVia: 'oob' }, "Your answer didn't count"],
  [{ outcome: 'sent' }, "Your answer wasn't confirmed"],
  [{ outcome: 'expired' }, "Your answer wasn't confirmed"],
  [{ event: 'deleted', outcome: 'open' }, undefined],
])('a request that ends with %j leads to the message %s', async (change, title) => {
  const history = fakeHistory([
    { ...CONFIRMED, sessionId: 8 },
    { ...CONFIRMED, event: 'another request' },
    { ...CONFIRMED, ...change },
  ]);

  const checking = awaitConfirmation(history, DECISION, new AbortController().signal);
  await vi.advanceTimersByTimeAsync(CONFIRM_WITHIN_MS);
  expect((await checking)?.title).toBe(title);
});

it('accepts a confirmation at the last moment', async () => {
  const request = { ...CONFIRMED, outcome: 'sent' };
  const { signal } = new AbortController();
  const checking = awaitConfirmation(fakeHistory([request]), DECISION, signal);

  await vi.advanceTimersByTimeAsync(CONFIRM_WITHIN_MS - 1);
  request.outcome = 'answered';
  await vi.advanceTimersByTimeAsync(1);
  expect(await checking).toBeUndefined();
});

it('reports nothing if the monitor stops during the wait', async () => {
  const request = { ...CONFIRMED, outcome: 'sent' };
  const stopping = new AbortController();
  const checking = awaitConfirmation(fakeHistory([request]), DECISION, stopping.signal);

  stopping.abort();
  expect(await checking).toBeUndefined();
});
