import type { JsonObject } from '@aepkit/envelope';

import { type AgentMessage, findTaskReport, firstString, own, thinkingText } from '../kit/index.js';

/** Returns an assistant line's reasoning, whose text may be empty. */
export function findThinking(line: JsonObject): AgentMessage {
  const text = thinkingText(own(line.message, 'content'));
  return { id: `${firstString(line, 'uuid')}.thinking`, kind: 'reasoning', text };
}

/**
 * Returns a background subagent's report, which is queued as a notice whether or not a turn is
 * running. Foreground subagents report through their call's result instead.
 */
export function findReport(line: JsonObject, time: number): AgentMessage | undefined {
  const notice = line.operation === 'enqueue' ? firstString(line, 'content') : undefined;
  return notice === undefined ? undefined : findTaskReport(notice, time);
}
