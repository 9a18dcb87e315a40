// A phone reports success as soon as ntfy or the monitor receives a button press, so a decision
// that doesn't take effect needs a follow-up message.
import { OWNER } from '@aepkit/access';
import type { CommandOutcome } from '@aepkit/client/control';
import type { History } from '@aepkit/history';
import { CONFIRM_WITHIN_MS } from '@aepkit/model/activity';
import { RouteError } from '@aepkit/plugin';
import { backgroundTimers, capitalize, delay, own } from '@aepkit/utils';

import { type Decide, explainFailure } from '../core/index.js';
import { createMessage, type Message } from './message.js';
import type { ButtonAction } from './sent-log.js';

/** The page shows decisions from this sender as "from a notification". */
const SENDER = 'aepkit-notification';
const PRINCIPAL = {
  name: SENDER,
  sender: OWNER,
  scopes: new Set(['observe', 'control'] as const),
  authenticated: true,
  // A notification shows only the stored prompt, so it cannot allow a call that needs its preview.
  ceiling: 'redacted' as const,
  checksShownText: true as const,
};
/** How many of a session's latest requests to search for the one that was answered. */
const RECENT_REQUESTS = 200;

type Decision = NonNullable<ButtonAction['decision']>;

/** Sends a decision to its agent. Rejects like {@link Decide}. */
export function sendDecision(
  decide: Decide,
  { sessionId, event, option }: Decision,
): Promise<unknown> {
  return decide({ principal: PRINCIPAL, name: SENDER, sessionId, event, decision: { option } });
}

/** Returns the message for a decision that could not be sent. */
export function createFailureMessage(error: unknown): Message {
  if (!(error instanceof RouteError)) {
    return createTooLateMessage('the monitor ran into an error');
  }
  // An agent's own words are content, which this channel may not be allowed to show.
  const outcome = own(error.members, 'outcome') as CommandOutcome | undefined;
  return createTooLateMessage(
    outcome?.type === 'rejected' ? explainFailure({ ...outcome, detail: '' }) : error.message,
  );
}

/** Waits for the agent to confirm a decision, and returns a message if it doesn't. */
export async function awaitConfirmation(
  history: Pick<History, 'rows'>,
  { sessionId, event }: Decision,
  signal: AbortSignal,
): Promise<Message | undefined> {
  if (!(await delay(backgroundTimers, CONFIRM_WITHIN_MS, signal))) return undefined;
  const rows = await history.rows('requests', {
    sessionId,
    order: 'descending',
    limit: RECENT_REQUESTS,
  });
  const request = rows.find((row) => row.event === event);
  if (request === undefined) return undefined;

  if (request.outcome !== 'answered') {
    const text = 'The agent may not have received it. Check its terminal.';
    return createMessage('not-confirmed', "Your answer wasn't confirmed", text);
  }
  if (request.answeredVia === 'control') return undefined;
  return createTooLateMessage('the request was answered in the terminal first');
}

function createTooLateMessage(cause: string): Message {
  return createMessage('too-late', "Your answer didn't count", `${capitalize(cause)}.`);
}
