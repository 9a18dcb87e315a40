import type { CommandOutcome } from '@aepkit/client/control';

import { escapeText, exactJson } from '../terminal.js';

/**
 * Returns the outcome of a command for people. `rejected` comes from the agent, `refused` from the
 * collector or relay.
 */
export function outcomeText(outcome: CommandOutcome): string {
  if (outcome.type === 'accepted') return 'accepted';
  if (outcome.type === 'timeout') return 'no answer in time. The agent may still obey the command';
  const { detail = '' } = outcome;
  if (outcome.type === 'rejected') {
    const text = `rejected by the agent: ${outcome.reason ?? 'no reason given'}`;
    return escapeText(detail === '' ? text : `${text}: ${detail}`);
  }
  // You or the agent may lack a token. Only the endpoint knows which.
  if (outcome.code === 'unauthorized') {
    const cause = detail === '' ? 'you and the agent each need a token' : detail;
    return escapeText(`rejected: unauthorized: ${cause} (your token is AEP_TOKEN or --token-file)`);
  }
  const text = `rejected: ${outcome.code}${HINTS[outcome.code] ?? ''}`;
  return escapeText(detail === '' ? text : `${text} (${detail})`);
}

/** Explanations of the codes for people (AEP-0004 §4.2). */
const HINTS: Readonly<Record<string, string | undefined>> = {
  unsupported: ': the agent does not accept this command. aep roster lists what it accepts',
  ambiguous: ': several connections claim this session. End one of them',
  'no-route': ': no connected agent has this session. aep roster lists the sessions',
};

/** Returns the outcome of a command as JSON. */
export function outcomeJson(
  id: string,
  session: string,
  { type, ...rest }: CommandOutcome,
): string {
  return exactJson({ command: id, session, result: type, ...rest });
}
