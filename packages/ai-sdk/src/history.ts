import type { AssistantContent, AssistantModelMessage, ModelMessage } from 'ai';

type Parts = Exclude<AssistantContent, string>;

/**
 * Returns a history that a model accepts after a turn was refused, stopped or failed, even if it
 * insists that the user and the assistant take turns. Your messages aren't modified.
 *
 * - A user's message that got neither text nor a call is left out, unless it's the last. If it was
 *   too long, it would get every later request refused too. Of several in a row, only the last
 *   stays, so add any messages with context afterward.
 * - Calls and their results always stay. If the user spoke next, "(interrupted)" goes in between.
 * - Consecutive messages from the assistant are joined.
 *
 * It doesn't shorten a history to fit the context, or supply a call's missing result.
 *
 * @example
 * ```ts
 * streamText({ model, messages: pruneUnanswered(await convertToModelMessages(messages)) });
 * ```
 */
export function pruneUnanswered(messages: readonly ModelMessage[]): ModelMessage[] {
  const history: ModelMessage[] = [];
  for (const message of joinAnswers(messages)) {
    if (message.role === 'assistant' && isBlank(message)) continue;
    if (message.role === 'user') {
      const index = history.findLastIndex(({ role }) => role !== 'system');
      const previous = history[index]?.role;
      if (previous === 'user') history.splice(index, 1);
      if (previous === 'tool') history.push({ role: 'assistant', content: '(interrupted)' });
    }
    history.push(message);
  }
  return history;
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
