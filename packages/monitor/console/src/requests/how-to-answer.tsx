import type { GuardrailReason } from '@aepkit/model/activity';

import { agents, connection, type SessionRequest } from '../data/live.js';
import { isPaired } from '../data/source.js';
import { readItems } from './fields.js';
import { mayDecide } from './use-preview.js';

interface HowToAnswerProps {
  readonly request: SessionRequest;
  readonly reason: GuardrailReason | undefined;
}

/** Says where else a request can be answered, or why it can't be answered here. */
export function HowToAnswer({ request, reason }: HowToAnswerProps) {
  if (request.disabledReason !== undefined && connection.value.live) {
    return (
      <p class="unreachable" role="status">
        {request.disabledReason}
      </p>
    );
  }
  const hint = getHint(request, reason);
  if (hint !== undefined) return <p class="how small dim">{hint}</p>;
  // Other programs may not have a terminal prompt to fall back on.
  if (!mayDecide(request) || !agents.value.has(request.agent)) return null;
  return (
    <p class="how not-phone small dim">
      {request.expiresAt === null
        ? 'You can also answer in the terminal'
        : 'If you don’t answer here, the terminal asks next'}
    </p>
  );
}

function getHint(request: SessionRequest, reason: GuardrailReason | undefined): string | undefined {
  if (!isPaired()) return 'This browser is view-only';
  if (!connection.value.live) return 'Reconnect to answer';
  if (reason !== undefined) {
    const canStop = readItems(request.payload?.options).some(({ id }) => id === 'stop');
    return `If nobody answers in time, ${canStop ? 'the agent stops' : 'the call is denied'}`;
  }
  return undefined;
}
