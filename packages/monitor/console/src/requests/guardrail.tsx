// The card for a call that a guardrail has paused. None of its buttons is primary.
import {
  GUARDRAIL_OPTIONS,
  type GuardrailReason,
  GUESS_NOTE,
  nameGuardrailOption,
} from '@aepkit/model/activity';
import { formatCount } from '@aepkit/utils';

import type { SessionRequest } from '../data/live.js';
import { isPaired } from '../data/source.js';
import { formatCost, visible } from '../lib/format.js';
import { MarkedCode } from '../ui/marked-text.js';
import { useRecentWork } from './context.js';
import { readItems } from './fields.js';
import { Options } from './options.js';

export function describeGuardrail(reason: GuardrailReason): string {
  if (reason.rule === 'failures') return `Paused after ${reason.times} identical failures`;
  const period = reason.rule === 'turn-cost' ? 'in this turn' : 'today';
  return `Paused after spending ${formatCost(reason)} ${period}`;
}

interface GuardrailProps {
  readonly request: SessionRequest;
  readonly reason: GuardrailReason;
  readonly hasTitle: boolean;
}

export function Guardrail({ request, reason, hasTitle }: GuardrailProps) {
  const offeredIds = isPaired() ? readItems(request.payload?.options).map(({ id }) => id) : [];
  const options = GUARDRAIL_OPTIONS.filter((id) => offeredIds.includes(id)).map((id) => ({
    id,
    label: nameGuardrailOption(id, reason),
  }));
  return (
    <>
      <div class="request-input stack">
        {!hasTitle && <b>{describeGuardrail(reason)}</b>}
        {reason.rule === 'failures' && <RepeatedFailure request={request} reason={reason} />}
        {'usd' in reason && (
          <p class="dim">Estimated at API prices.{'guessedUsd' in reason && ` ${GUESS_NOTE}`}</p>
        )}
      </div>
      <Options options={options} />
    </>
  );
}

interface FailureProps {
  readonly request: SessionRequest;
  readonly reason: GuardrailReason & { rule: 'failures' };
}

function RepeatedFailure({ request, reason }: FailureProps) {
  const { failure } = useRecentWork(request);
  const { failedBefore } = request;
  const text = failedBefore?.times === reason.times ? failedBefore.text : null;
  return (
    <>
      <pre class="well command">
        <MarkedCode text={text ?? reason.tool} />
      </pre>
      {failure?.errorLine && <pre class="bad">{visible(failure.errorLine)}</pre>}
      <p class="dim">
        If you continue, aepkit asks again after{' '}
        {formatCount(reason.next - reason.times, 'more failure')}.
      </p>
    </>
  );
}
