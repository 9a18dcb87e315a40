import type { Alternative } from '@aepkit/plugin-core';

import { findAgentTitle, type Message } from './message.js';

/**
 * Adds the offer to continue in another agent. Its link only opens the dialog with the handoff:
 * nothing in a notification can start an agent.
 */
export async function offerAlternative(
  message: Message,
  sessionId: number,
  { agent, usedPercent, canStartFromPage }: Alternative,
): Promise<Message> {
  const title = await findAgentTitle(agent);
  const quotaNote = usedPercent === undefined ? '' : ` (${100 - usedPercent}% left)`;
  const offer = `Continue in ${title}${quotaNote}`;
  if (!canStartFromPage || message.url === undefined) {
    return { ...message, text: `${message.text}\n${offer}: aep resume ${sessionId} --in ${agent}` };
  }
  return {
    ...message,
    text: `${message.text}\n${offer}.`,
    url: `${message.url}?continue=${agent}`,
    urlLabel: `Continue in ${title}`,
  };
}
