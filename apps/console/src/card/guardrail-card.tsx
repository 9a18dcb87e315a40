// The content of the card on which a guardrail asks whether to continue.
import { describeGuardrailReason, GUARDRAIL_OPTIONS, type GuardrailReason } from '@aepkit/activity';
import { formatCount } from '@aepkit/utils';

import type { Payload } from '../api.js';
import { hasBrowserKey } from '../browser-key.js';
import { readItems } from '../decision-form.js';
import { formatDuration, GUESS_NOTE, visible } from '../format.js';
import { connection, now, type Question, sessions } from '../live.js';

interface GuardrailProps {
  readonly question: Question;
  readonly reason: GuardrailReason;
  readonly onDecide: (decision: Payload) => void;
}

/** The reason, and the answers. Neither answer is the main button. */
export function GuardrailQuestion({ question, reason, onDecide }: GuardrailProps) {
  const options = readItems(question.question?.options).map(({ id }) => id);
  const upTo = reason.rule === 'failures' ? '' : `, up to $${reason.next}`;
  return (
    <>
      <p class="reason">
        <Reason question={question} reason={reason} /> <span>Continue or stop?</span>
      </p>
      {reason.rule !== 'failures' && <CostDetails question={question} reason={reason} />}
      {hasBrowserKey() && (
        <fieldset class="wrap" disabled={!connection.value.live}>
          {[...GUARDRAIL_OPTIONS]
            .filter(([id]) => options.includes(id))
            .map(([id, label]) => (
              <button key={id} class="btn" onClick={() => onDecide({ option: id })}>
                {id === 'go-on' ? label + upTo : label}
              </button>
            ))}
        </fieldset>
      )}
    </>
  );
}

/** Names the command if its text is stored. */
function Reason({ question: { failedBefore }, reason }: Omit<GuardrailProps, 'onDecide'>) {
  const isKnown = reason.rule === 'failures' && failedBefore?.times === reason.times;
  if (!isKnown || failedBefore.text === null) return describeGuardrailReason(reason);
  return (
    <>
      <code>{shorten(failedBefore.text)}</code> failed {reason.times} times in a row.
    </>
  );
}

const MAX_COMMAND_CHARS = 80;

function shorten(command: string): string {
  const line = visible(command.replace(/\s+/g, ' '));
  return line.length > MAX_COMMAND_CHARS ? `${line.slice(0, MAX_COMMAND_CHARS)} …` : line;
}

function CostDetails({
  question: { sessionId, askedAt },
  reason,
}: Omit<GuardrailProps, 'onDecide'>) {
  const turn = reason.rule === 'turn-cost' && sessions.value.get(sessionId)?.turn;
  return (
    <p>
      {turn &&
        `${formatCount(turn.calls ?? 0, 'call')} in ${formatDuration(askedAt - turn.startedAt)}. `}
      An estimate at list prices.{'guessedUsd' in reason && ` ${GUESS_NOTE}`}
    </p>
  );
}

/** Returns what happens without an answer, and after "Continue". */
export function describeGuardrailEnd(
  { question, expiresAt }: Question,
  reason: GuardrailReason,
): string {
  if (!hasBrowserKey()) return 'This browser may look, not answer.';
  if (!connection.value.live) return 'Not connected.';
  const canStop = readItems(question?.options).some(({ id }) => id === 'stop');
  const wait = formatDuration((expiresAt ?? 0) - now.value);
  const end = `If nobody answers, ${canStop ? 'it stops' : 'the call is denied'} in ${wait}.`;
  if (reason.rule !== 'failures') return end;
  const more = formatCount(reason.next - reason.times, 'more failure');
  return `${end} If you continue, aepkit asks again after ${more}.`;
}
