// Reads single lines of a Claude Code transcript.
import { type AnswerTokens, countOf, firstString, messageText, objects, own } from '@aepkit/emitter/hooks';
import type { JsonObject } from '@aepkit/envelope';

/** Returns the tokens of an answer. The agent counts input without the cache. */
export function tokensOf(message: JsonObject): AnswerTokens {
  const { usage } = message;
  const cacheRead = countOf(usage, 'cache_read_input_tokens');
  const cacheWrite = countOf(usage, 'cache_creation_input_tokens');
  return {
    model: firstString(message, 'model'),
    input: countOf(usage, 'input_tokens') + cacheRead + cacheWrite,
    output: countOf(usage, 'output_tokens'),
    cacheRead,
    cacheWrite,
    cacheWrite1h: countOf(own(usage, 'cache_creation'), 'ephemeral_1h_input_tokens'),
  };
}

/** A line of the user: something typed, or what the agent says in the user's name. */
export type UserLine =
  | { readonly kind: 'prompt' | 'command'; readonly prompt: string }
  | { readonly kind: 'interrupted' }
  /** Output of a command that the agent ran without a model. */
  | { readonly kind: 'output' }
  | { readonly kind: 'nothing' };

/** Returns the meaning of a user line that has no tool results. */
export function parseUserLine(line: JsonObject): UserLine {
  if (line.isMeta === true || line.isCompactSummary === true || line.isVisibleInTranscriptOnly === true || line.repeatsCompactSummary === true) return { kind: 'nothing' };
  const content = own(line.message, 'content');
  const text = messageText(content);
  if (text === undefined) return content === '' || objects(content).length > 0 ? { kind: 'prompt', prompt: '' } : { kind: 'nothing' };
  if (text.startsWith('[Request interrupted by user')) return { kind: 'interrupted' };
  if (/^\s*<(?:local-command-|bash-|user-memory-)/.test(text)) return { kind: 'output' };
  const name = /<command-name>([^<]*)<\/command-name>/.exec(text)?.[1];
  if (name === undefined || !text.trimStart().startsWith('<command-')) return { kind: 'prompt', prompt: text };
  const args = /<command-args>([^]*)<\/command-args>/.exec(text)?.[1] ?? '';
  return { kind: 'command', prompt: `${name} ${args}`.trim() };
}
