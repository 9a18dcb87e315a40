import type { AssistantContent, AssistantModelMessage, ModelMessage } from 'ai';

/**
 * Returns a history that a model accepts after a turn was refused, stopped or failed, even if it
 * insists that the user and the assistant take turns. Your messages aren't modified.
 *
 * - A user's message that got neither text nor a call is left out, unless it's the last. If it was
 *   too long, it would get every later request refused too.
 * - Calls and their results always stay. If the user spoke next, "(interrupted)" goes in between.
 * - Consecutive messages from the assistant are joined.
 *
 * It doesn't shorten a history to fit the context, or supply a call's missing result.
 *
 * @example
 * ```ts
 * streamText({ model, messages: repairHistory(await convertToModelMessages(messages)) });
 * ```
 */
export function repairHistory(messages: readonly ModelMessage[]): ModelMessage[] {
  const history: ModelMessage[] = [];
  for (const message of joinAnswers(messages)) {
    if (message.role === 'assistant' && isBlank(message)) continue;
    if (message.role === 'user') {
      const previous = history.at(-1)?.role;
      if (previous === 'user') history.pop();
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
      const content = [...toParts(last), ...toParts(message)];
      joined[joined.length - 1] = { ...last, ...message, content };
    } else {
      joined.push(message);
    }
  }
  return joined;
}

function isBlank(message: AssistantModelMessage): boolean {
  return toParts(message).every(
    (part) => part.type === 'reasoning' || (part.type === 'text' && part.text.trim() === ''),
  );
}

function toParts({ content }: AssistantModelMessage): Exclude<AssistantContent, string> {
  return typeof content === 'string' ? [{ type: 'text', text: content }] : content;
}
