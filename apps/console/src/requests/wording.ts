// The words for a request and for what became of it. Rows use them, so they load with the page.
import { computeOutcome, nameDecision } from '@aepkit/activity';
import type { Request } from '@aepkit/api';

import { now, type SessionRequest } from '../data/live.js';
import { team } from '../data/senders.js';
import { formatAge } from '../ui/format.js';

export { describeWant } from '@aepkit/activity';

/** Returns the time left to answer, as in `42s left`. Undefined without a running deadline. */
export function describeDeadline({ expiresAt }: SessionRequest): string | undefined {
  const left = (expiresAt ?? 0) - now.value;
  return left > 0 ? `${formatAge(left)} left` : undefined;
}

/** Where a decision came from, by the name of its sender. */
const PLACES = new Map<string | null, string>([
  ['aep-cli', 'in the terminal'],
  ['aepkit-notification', 'from a notification'],
]);

/** Returns who decided, as in `by kim`. Undefined if only one person uses the collector. */
export function describeApprover({ approver }: Request): string | undefined {
  const name = approver === null ? undefined : team.value?.labelSender(approver);
  return name && `by ${name}`;
}

/** Returns what became of a request. Only what the agent has confirmed counts as a decision. */
export function describeResult(request: Request | undefined, isFromHere: boolean): string {
  const outcome = request && computeOutcome(request, now.value);
  if (outcome === 'sent') return 'Sending…';
  if (outcome === 'unconfirmed') return 'Not confirmed';
  if (outcome === 'expired') return 'Nobody answered in time';
  if (request === undefined || outcome !== 'answered') return 'No longer waiting';

  const decision = nameDecision(request.decision, request.tool);
  const browser = isFromHere ? '' : 'elsewhere';
  const place =
    request.decidedVia === 'control'
      ? (PLACES.get(request.decidedBy) ?? browser)
      : 'in the terminal';
  return `${decision} ${describeApprover(request) ?? place}`.trim();
}
