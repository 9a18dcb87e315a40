import type { CommandOutcome } from '@aepkit/client/control';
import { escapeText, exactJson } from '@aepkit/commands';

/** Why the collector or relay does not pass a command on, by its code (AEP-0004 §4.2). */
const NOT_SENT = new Map([
  ['unsupported', 'this agent does not accept the command. aep roster lists what it accepts'],
  ['ambiguous', 'several programs use the id of this session. End all but one of them'],
  [
    'no-route',
    'no agent is connected with this session. Its id may be wrong, or it may have ended. To list the connected sessions, run: aep roster',
  ],
]);

/** Why an agent rejects a command, by its reason, if it gives no detail. */
const REJECTED = new Map([
  ['unsupported', 'it cannot do this in this session'],
  ['unauthorized', 'it does not take commands from you'],
  ['busy', 'it is busy. Try again later'],
  ['refused', 'it does not do this now. Its turn may have ended'],
  ['invalid', 'it does or asks something else now'],
]);

/** Returns the outcome of a command for people. Only {@link outcomeJson} has its code. */
export function outcomeText(outcome: CommandOutcome): string {
  if (outcome.type === 'accepted') return 'accepted';
  if (outcome.type === 'timeout') return 'no answer in time. The agent may still obey the command';
  const detail = outcome.detail === '' ? undefined : outcome.detail;
  if (outcome.type === 'rejected') {
    const { reason = 'no reason given' } = outcome;
    return escapeText(`the agent has rejected this: ${detail ?? REJECTED.get(reason) ?? reason}`);
  }
  // You or the agent may lack a token. Only the endpoint knows which.
  if (outcome.code === 'unauthorized') {
    const cause = detail ?? 'you and the agent each need a token';
    return escapeText(`not sent: ${cause} (your token is AEP_TOKEN or --token-file)`);
  }
  return escapeText(`not sent: ${NOT_SENT.get(outcome.code) ?? detail ?? outcome.code}`);
}

/** Returns the outcome of a command as JSON. */
export function outcomeJson(
  id: string,
  session: string,
  { type, ...rest }: CommandOutcome,
): string {
  return exactJson({ command: id, session, result: type, ...rest });
}
