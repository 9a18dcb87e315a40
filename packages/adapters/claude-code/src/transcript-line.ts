// Reads single lines of a Claude Code transcript.
import {
  firstString,
  messageText,
  objects,
  own,
  ownCount,
  type ResponseTokens,
} from '@aepkit/adapter-kit';
import type { JsonObject } from '@aepkit/envelope';

/** Returns whether a line has the name that the person or the agent gave to the session. */
export function isTitle({ type }: JsonObject): boolean {
  return type === 'custom-title' || type === 'ai-title';
}

/** Returns the subagent that wrote a line. Older versions do not name it. */
export function findSubagentId(line: JsonObject): string | undefined {
  return line.isSidechain === true ? (firstString(line, 'agentId') ?? 'subagent') : undefined;
}

/**
 * Returns the tokens of a response. The agent's `input_tokens` leaves out the cache, but our
 * `input` includes it.
 */
export function readTokens(message: JsonObject): ResponseTokens {
  const { usage } = message;
  const cacheRead = ownCount(usage, 'cache_read_input_tokens');
  const cacheWrite = ownCount(usage, 'cache_creation_input_tokens');
  return {
    model: firstString(message, 'model'),
    input: ownCount(usage, 'input_tokens') + cacheRead + cacheWrite,
    output: ownCount(usage, 'output_tokens'),
    cacheRead,
    cacheWrite,
    cacheWrite1h: ownCount(own(usage, 'cache_creation'), 'ephemeral_1h_input_tokens'),
  };
}

/** A prompt or a slash command. */
export interface UserInput {
  readonly kind: 'prompt' | 'command';
  readonly prompt: string;
}

/**
 * Meaning of a line of the user. `output` comes from a command that the agent ran without a model.
 */
type UserLine = UserInput | 'interrupted' | 'output' | 'nothing';

/** Flags of user lines that the agent has written itself. */
const GENERATED_FLAGS = [
  'isMeta',
  'isCompactSummary',
  'isVisibleInTranscriptOnly',
  'repeatsCompactSummary',
];

/** Returns the meaning of a user line that has no tool results. */
export function parseUserLine(line: JsonObject): UserLine {
  if (GENERATED_FLAGS.some((flag) => line[flag] === true)) return 'nothing';

  const content = own(line.message, 'content');
  const text = messageText(content);
  // A prompt can have no text, for example if it is only an image.
  if (text === undefined) {
    return content === '' || objects(content).length > 0
      ? { kind: 'prompt', prompt: '' }
      : 'nothing';
  }
  if (text.startsWith('[Request interrupted by user')) return 'interrupted';
  if (/^\s*<(?:local-command-|bash-|user-memory-)/.test(text)) return 'output';

  const name = /<command-name>([^<]*)<\/command-name>/.exec(text)?.[1];
  if (name === undefined || !text.trimStart().startsWith('<command-')) {
    return { kind: 'prompt', prompt: text };
  }
  const args = /<command-args>([^]*)<\/command-args>/.exec(text)?.[1] ?? '';
  return { kind: 'command', prompt: `${name} ${args}`.trim() };
}
