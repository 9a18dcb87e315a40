// Finds who gave an answer. `@aepkit/history-postgres` follows the same rule.
import type { Request } from '@aepkit/activity';
import type { AepEvent } from '@aepkit/envelope';
import { own } from '@aepkit/utils';

/** A stored Event and its sender, as a query returns them. */
export interface SentJson {
  readonly json: string;
  readonly sender: string;
}

/** Returns whether an Event reports the answer to a request. */
export function reportsAnswer({ type }: AepEvent): boolean {
  return type === 'attention.answered' || type === 'control.accepted';
}

/**
 * Returns the sender of the command that gave an answer. Any name inside an Event can be forged. So
 * if this history has no such command, the approver is the sender that reports the answer.
 *
 * @param report the Event that reports the answer
 * @param stored the Events of the session with the `id` or `cause` of `report`, the oldest first
 */
export function findApprover(
  request: Readonly<Request>,
  report: AepEvent,
  stored: readonly SentJson[],
): string | null {
  const events = stored.map(({ json, sender }) => ({
    event: JSON.parse(json) as AepEvent,
    sender,
  }));
  const command = events.find(({ event }) => event.id === report.cause && gives(event, request));
  const reported = events.find(({ event }) => event.id === report.id && event.type === report.type);
  return (command ?? reported)?.sender ?? null;
}

/** Returns whether an Event is a command that gives the answer which a request has got. */
function gives({ type, subject, data }: AepEvent, request: Readonly<Request>): boolean {
  if (type !== 'control.attention.respond' || subject !== request.event) return false;
  const option = own(data?.answer, 'option');
  return option === undefined || request.answer === null || option === request.answer;
}
