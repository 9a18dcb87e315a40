// Finds the messages in single lines of a Claude Code transcript.
import {
  type AgentMessage,
  findTaskReport,
  firstString,
  own,
  thinkingText,
} from '@aepkit/adapter-kit';
import type { JsonObject } from '@aepkit/envelope';

/** Returns the thinking in a line of the model. Its text is empty if there is none. */
export function findThinking(line: JsonObject): AgentMessage {
  const text = thinkingText(own(line.message, 'content'));
  return { id: `${firstString(line, 'uuid')}.thinking`, kind: 'reasoning', text };
}

/**
 * Returns the report of a subagent that has worked in the background. The agent queues it as a
 * notice, whether or not a turn runs. Other subagents report in the result of their call.
 */
export function findReport(line: JsonObject, time: number): AgentMessage | undefined {
  const notice = line.operation === 'enqueue' ? firstString(line, 'content') : undefined;
  return notice === undefined ? undefined : findTaskReport(notice, time);
}
