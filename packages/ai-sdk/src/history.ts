import type { AssistantContent, AssistantModelMessage, ModelMessage, UserModelMessage } from 'ai';

type Parts = Exclude<AssistantContent, string>;

/** A longer message may be the reason that its turn failed. */
const MAX_SHORT_LENGTH = 2000;
/** A short message probably failed because of an outage, which often outlasts a retry or two. */
const MAX_RETRIES = 3;

/**
 * Returns a history that a model accepts after a turn was refused, stopped or failed, even if it
 * insists that the user and the assistant take turns. Your messages aren't modified.
 *
 * - A user's message that got neither text nor a call is followed by "(interrupted)", so that a
 *   question survives an outage or an early stop.
 * - It's left out instead if it could get every later request refused: if it has an attachment or
 *   over 2,000 characters, or once the next three messages have gone unanswered too.
 * - The user's last message always stays. Add any messages with context afterward, or they'd count
 *   as unanswered.
 * - Calls and their results always stay. If the user spoke next, "(interrupted)" goes in between.
 * - Consecutive messages from the assistant are joined.
 *
 * It doesn't shorten a history to fit the context, or supply a call's missing result.
 *
 * Don't keep the copy as your history: each "(interrupted)" would count as an answer, and a refused
 * message would stay for good. To keep a message regardless, follow it with an answer of your own.
 *
 * @example
 * ```ts
 * streamText({ model, messages: pruneUnanswered(await convertToModelMessages(messages)) });
 * ```
 */
export function pruneUnanswered(messages: readonly ModelMessage[]): ModelMessage[] {
  const newestFirst: ModelMessage[] = [];
  // How many messages the user sent after this one, before the next answer.
  let retries = 0;
  for (const message of joinAnswers(messages).reverse()) {
    const { role } = message;
    if (role === 'assistant' && isBlank(message)) continue;
    const isInterrupted = retries > 0 && (role === 'user' || role === 'tool');
    const isLeftOut = role === 'user' && retries > (isShort(message) ? MAX_RETRIES : 0);
    if (role !== 'system') retries = role === 'user' ? retries + 1 : 0;
    if (isLeftOut) continue;
    if (isInterrupted) newestFirst.push({ role: 'assistant', content: '(interrupted)' });
    newestFirst.push(message);
  }
  return newestFirst.reverse();
}

/** An attachment is never short, since even a URL can stand for a file of any size or type. */
function isShort({ content }: UserModelMessage): boolean {
  if (typeof content === 'string') return content.length <= MAX_SHORT_LENGTH;
  const lengths = content.map((part) => (part.type === 'text' ? part.text.length : Infinity));
  return lengths.reduce((sum, length) => sum + length, 0) <= MAX_SHORT_LENGTH;
}

function joinAnswers(messages: readonly ModelMessage[]): ModelMessage[] {
  const joined: ModelMessage[] = [];
  for (const message of messages) {
    const last = joined.at(-1);
    if (message.role === 'assistant' && last?.role === 'assistant') {
      const content = joinParts(toParts(last), toParts(message));
      joined[joined.length - 1] = { ...last, ...message, content };
    } else {
      joined.push(message);
    }
  }
  return joined;
}

/** Providers concatenate adjacent texts as they are, and some refuse a part that's blank. */
function joinParts(first: Parts, second: Parts): Parts {
  const [next, ...rest] = second;
  if (first.at(-1)?.type !== 'text' || next?.type !== 'text') return [...first, ...second];
  return [...first, { ...next, text: `\n\n${next.text}` }, ...rest];
}

function isBlank(message: AssistantModelMessage): boolean {
  return toParts(message).every(
    (part) => part.type === 'reasoning' || (part.type === 'text' && part.text.trim() === ''),
  );
}

function toParts({ content }: AssistantModelMessage): Parts {
  return typeof content === 'string' ? [{ type: 'text', text: content }] : content;
}
