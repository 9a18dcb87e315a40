// The card for a call that a guardrail has paused. None of its buttons is primary.
import {
  GUARDRAIL_OPTIONS,
  type GuardrailReason,
  GUESS_NOTE,
  nameGuardrailOption,
} from '@aepkit/activity';
import { formatCount } from '@aepkit/utils';

import { agentName, type SessionRequest, sessions } from '../data/live.js';
import { isPaired } from '../data/source.js';
import { formatCost, visible } from '../lib/format.js';
import { sessionHref } from '../lib/route.js';
import { useRecentWork } from './context.js';
import { readItems } from './fields.js';
import { Options } from './options.js';
import { toParts } from './parts.js';
import { PreviewView } from './preview-view.js';
import { usePreview } from './use-preview.js';

export function describeGuardrail(reason: GuardrailReason): string {
  if (reason.rule === 'failures') return `Paused after ${reason.times} identical failures`;
  if (reason.rule === 'shared-folder') return 'Paused to protect another session’s work';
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
        {reason.rule === 'shared-folder' && <SharedFolder request={request} reason={reason} />}
        {'usd' in reason && (
          <p class="dim">Estimated at API prices.{'guessedUsd' in reason && ` ${GUESS_NOTE}`}</p>
        )}
      </div>
      <Options options={options} />
    </>
  );
}

interface RuleProps<Rule extends GuardrailReason['rule']> {
  readonly request: SessionRequest;
  readonly reason: GuardrailReason & { rule: Rule };
}

function RepeatedFailure({ request, reason }: RuleProps<'failures'>) {
  const { failure } = useRecentWork(request);
  const { failedBefore } = request;
  const text = failedBefore?.times === reason.times ? failedBefore.text : null;
  return (
    <>
      <pre class="well command">{visible(text ?? reason.tool)}</pre>
      {failure?.errorLine && <pre class="bad">{visible(failure.errorLine)}</pre>}
      <p class="dim">
        If you continue, aepkit asks again after{' '}
        {formatCount(reason.next - reason.times, 'more failure')}.
      </p>
    </>
  );
}

function SharedFolder({ request, reason }: RuleProps<'shared-folder'>) {
  const { effect, files, sessionId } = reason;
  const [command, ...fileLists] = usePreview(request, isPaired())?.blocks ?? [];
  const otherSession = sessions.value.get(sessionId);
  const title = otherSession ? `“${visible(otherSession.name)}”` : 'another session';
  return (
    <>
      {command && <PreviewView parts={toParts([command])} />}
      <p>
        {command ? 'This' : 'A Git command'} could {effect} {formatCount(files, 'file')} that{' '}
        {otherSession ? agentName(otherSession.agent) : 'another agent'} changed in{' '}
        <a class="address" href={sessionHref(sessionId, { tab: 'changes' })}>
          {title}
        </a>
        .
      </p>
      {fileLists.map(({ name, text }) => (
        <pre key={name} class="bad">
          {visible(fileLists.length > 1 ? `${name}:\n${text}` : text)}
        </pre>
      ))}
    </>
  );
}
