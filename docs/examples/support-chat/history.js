// What's stored of a reply, and what the model is told of the chat so far.
import { pruneUnanswered } from '@aepkit/ai-sdk';

import { ask } from './agent.js';
import { sql } from './db.js';

const HISTORY_TURNS = 20;
const NO_RESULT = 'This call failed, or was denied or cut short. Check whether it took effect.';
const NO_ANSWER = { role: 'assistant', content: '(interrupted)' };

/** Keeps the agent's text, each confirmation with its answer, and each call with its result. */
export function addPart(reply, part) {
  if (part.type === 'text-start') reply.push({ role: 'agent', text: '' });
  if (part.type === 'text-delta') reply.findLast(({ role }) => role === 'agent').text += part.text;
  if (part.type === 'tool-call' && !part.invalid) {
    const { toolCallId, toolName, input } = part;
    reply.push({ role: 'tool', call: { toolCallId, toolName }, input, output: NO_RESULT });
    if (ask(part)) reply.push({ role: 'question', text: ask(part).prompt, id: toolCallId });
  }
  if (part.type === 'tool-approval-response') {
    const question = reply.findLast(({ id }) => id === part.toolCall.toolCallId);
    if (question) question.answer = part.approved ? 'allow' : 'deny';
  }
  if (part.type === 'tool-result') {
    reply.findLast(({ call }) => call?.toolCallId === part.toolCallId).output = part.output;
  }
}

export async function loadHistory({ id, customer, author, prompt }) {
  // The news is in the instructions. Given the chat, the model might answer a question twice.
  if (author === 'shop') return [{ role: 'user', content: 'Is there any news?' }];
  const earlier = await sql`SELECT author, prompt, reply, status FROM turns
    WHERE customer = ${customer} AND id < ${id} ORDER BY id DESC LIMIT ${HISTORY_TURNS - 1}`;
  return pruneUnanswered([...replay(earlier), { role: 'user', content: prompt }]);
}

/**
 * A message that the model couldn't answer may fail every later turn too, so `pruneUnanswered`
 * decides whether it stays. The same goes for any unanswered ones just before it, which may be the
 * real cause, as may a cut-off answer that filled the context. Other stopped messages get a
 * placeholder, and so stay at any length, since a customer often sends two in a row.
 */
function replay(newestFirst) {
  const messages = [];
  // News joins the last answer. After a refused message, it would pass for the answer to that.
  let news = [];
  let isSuspect = false;
  for (const { author, prompt: content, reply, status } of newestFirst) {
    const isKept = ({ role }) => role === 'tool' || !isSuspect || status !== 'cut';
    const answer = JSON.parse(reply).filter(isKept).flatMap(toMessages);
    if (author === 'shop') {
      news.unshift({ role: 'assistant', content }, ...answer);
      continue;
    }
    isSuspect = answer.length === 0 && (isSuspect || status === 'failed' || status === 'cut');
    if (!isSuspect) {
      messages.unshift(...(answer.length > 0 ? answer : [NO_ANSWER]), ...news);
      news = [];
    }
    messages.unshift({ role: 'user', content });
  }
  // Any older news is dropped, because some providers insist that the user speaks first.
  return messages;
}

function toMessages({ role, text, call, input, output: value = null }) {
  if (role === 'agent' && text.trim()) return [{ role: 'assistant', content: text }];
  if (role !== 'tool') return [];
  return [
    { role: 'assistant', content: [{ type: 'tool-call', ...call, input }] },
    { role: 'tool', content: [{ type: 'tool-result', ...call, output: { type: 'json', value } }] },
  ];
}
