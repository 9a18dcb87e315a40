// Finds the messages in single lines of a Claude Code transcript.
import { type AgentMessage, firstString, own, thinkingText } from '@aepkit/adapter-kit';
import type { JsonObject } from '@aepkit/envelope';

const NOTICE = /^\s*<task-notification>\s*<task-id>([\w-]{1,100})<\/task-id>/;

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
  const notice = line.operation === 'enqueue' ? (firstString(line, 'content') ?? '') : '';
  const subagent = NOTICE.exec(notice)?.[1];
  const start = notice.indexOf('<result>');
  const end = notice.lastIndexOf('</result>');
  if (subagent === undefined || start < 0 || end < start) return undefined;

  const text = unescapeXml(notice.slice(start + '<result>'.length, end));
  return { id: `${subagent}.${time}`, kind: 'report', text, subagent };
}

function unescapeXml(text: string): string {
  return text.replaceAll('&lt;', '<').replaceAll('&gt;', '>').replaceAll('&amp;', '&');
}
