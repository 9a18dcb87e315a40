// Labels for requests and their outcomes. Now's rows use them, so they're in the initial bundle.
import { computeOutcome, nameDecision } from '@aepkit/model/activity';
import type { Request } from '@aepkit/model/api';

import { now, type SessionRequest } from '../data/live.js';
import { team } from '../data/senders.js';
import { formatAge } from '../lib/format.js';

/** Returns the time left to answer, such as `42s left`, or undefined if no deadline is pending. */
export function formatTimeLeft({ expiresAt }: SessionRequest): string | undefined {
  const remainingMs = (expiresAt ?? 0) - now.value;
  return remainingMs > 0 ? `${formatAge(remainingMs)} left` : undefined;
}

/** Where a decision was made, by client name. */
const CLIENT_LOCATIONS = new Map<string | null, string>([
  ['aep-cli', 'in the terminal'],
  ['aepkit-notification', 'from a notification'],
]);

/** Returns who decided, such as `by kim`, or undefined on a single-user monitor. */
export function describeApprover({ approver }: Request): string | undefined {
  const name = approver === null ? undefined : team.value?.labelSender(approver);
  return name && `by ${name}`;
}

/** Describes a request's outcome. A decision is only reported once the agent has confirmed it. */
export function describeResult(request: Request | undefined, isFromHere: boolean): string {
  const outcome = request && computeOutcome(request, now.value);
  if (outcome === 'sent') return 'Sending…';
  if (outcome === 'unconfirmed') return 'Not confirmed';
  if (outcome === 'expired') return 'Nobody answered in time';
  if (request === undefined || outcome !== 'answered') return 'No longer waiting';

  const decision = nameDecision(request).label;
  const browserLocation = isFromHere ? '' : 'elsewhere';
  const location =
    request.decidedVia === 'control'
      ? (CLIENT_LOCATIONS.get(request.decidedBy) ?? browserLocation)
      : 'in the terminal';
  return `${decision} ${describeApprover(request) ?? location}`.trim();
}
