import type { CommandOutcome } from '@aepkit/client/control';
import { escapeText, formatJson } from '@aepkit/commands';
import type { AepEvent } from '@aepkit/envelope';
import { ownString } from '@aepkit/utils';

/** Why an endpoint didn't forward a command, by error code (AEP-0004 §4.2). */
const NOT_SENT_MESSAGES = new Map([
  ['unsupported', "this agent doesn't accept the command. To see what it accepts, run: aep roster"],
  ['ambiguous', 'several programs are using this session id. Stop all but one of them'],
  [
    'no-route',
    'no agent is connected for this session. The id may be wrong, or the session may have ended. To list connected sessions, run: aep roster',
  ],
]);

/** Fallback explanations for an agent that rejects a command without details, by reason. */
const REJECTION_MESSAGES = new Map([
  ['unsupported', "it can't do that in this session"],
  ['unauthorized', "it doesn't take commands from you"],
  ['busy', "it's busy. Try again later"],
  ['refused', "it can't do that right now. Its turn may have ended"],
  ['invalid', 'it has moved on to something else'],
]);

/** Explains why a command wasn't accepted. For its code, use {@link outcomeJson}. */
export function outcomeText(outcome: Exclude<CommandOutcome, { type: 'accepted' }>): string {
  if (outcome.type === 'timeout') {
    return 'timed out waiting for the agent. It may still carry out the command';
  }
  const detail = outcome.detail === '' ? undefined : outcome.detail;
  if (outcome.type === 'rejected') {
    const { reason = 'no reason given' } = outcome;
    return escapeText(
      `the agent rejected this: ${detail ?? REJECTION_MESSAGES.get(reason) ?? reason}`,
    );
  }
  // You or the agent may lack a token. Only the endpoint knows which.
  if (outcome.code === 'unauthorized') {
    const cause = detail ?? 'you and the agent each need a token';
    return escapeText(`not sent: ${cause} (your token is AEP_TOKEN or --token-file)`);
  }
  return escapeText(`not sent: ${NOT_SENT_MESSAGES.get(outcome.code) ?? detail ?? outcome.code}`);
}

/** Keyed by the phase that an Event reports, or else by its type. */
const RESULT_MESSAGES = new Map([
  ['paused', 'Paused.'],
  ['working', 'Resumed.'],
  ['run.cancelled', 'Stopped.'],
  ['session.ended', 'The session has ended.'],
]);

/** Describes the Event that ended a `--wait`. `isResult` is whether our command caused it. */
export function resultText({ type, data }: AepEvent, isResult: boolean): string {
  const fallback = isResult ? 'Confirmed.' : 'No longer waiting.';
  return RESULT_MESSAGES.get(ownString(data, 'phase') ?? type) ?? fallback;
}

export function outcomeJson(
  id: string,
  session: string,
  { type, ...rest }: CommandOutcome,
): string {
  return formatJson({ command: id, session, result: type, ...rest });
}
