import { buildEvent } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { explainOutcome } from '../../src/control/index.js';

const ack = buildEvent();

it.each<[Parameters<typeof explainOutcome>[0], string]>([
  [{ type: 'refused', code: 'no-route', detail: 'it is too large.' }, 'not sent: it is too large'],
  [{ type: 'refused', code: 'throttled' }, 'not sent: throttled'],
  [
    { type: 'rejected', reason: 'busy', detail: 'syncing', ack },
    'the agent rejected this: syncing',
  ],
  [
    { type: 'rejected', reason: 'busy', ack },
    "the agent rejected this: it's busy. Try again later",
  ],
  [{ type: 'rejected', reason: undefined, ack }, 'the agent rejected this: no reason given'],
  [{ type: 'timeout' }, "the agent hasn't responded, but may still act on this"],
])('explainOutcome gives the most specific reason (%#)', (outcome, text) => {
  expect(explainOutcome(outcome)).toBe(text);
});
