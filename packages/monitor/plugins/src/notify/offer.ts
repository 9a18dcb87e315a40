import type { Alternative } from '../core/index.js';
import { findAgentTitle, type Message } from './message.js';

/** Adds the command that continues a session in another agent. */
export async function offerAlternative(
  message: Message,
  sessionId: number,
  { agent, usedPercent }: Alternative,
): Promise<Message> {
  const title = await findAgentTitle(agent);
  const quotaNote = usedPercent === undefined ? '' : ` (${100 - usedPercent}% left)`;
  const offer = `Continue in ${title}${quotaNote}: aep resume ${sessionId} --in ${agent}`;
  return { ...message, text: `${message.text}\n${offer}` };
}
