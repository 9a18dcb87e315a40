// What an agent says besides the answer of a turn. The core type for that is still reserved, so the
// Event has a vendor type with the payload of AEP-0007 §2.
import { vendorEvent } from '@aepkit/activity/vendor-events';
import { MAX_IDENTIFIER_LENGTH } from '@aepkit/taxonomy/producer';
import { ownString } from '@aepkit/utils';

import type { HookCall } from './hook-call.js';
import type { HookEvent } from './hook-event.js';
import { unescapeXml } from './prompts.js';
import { objects } from './read-json.js';

const KINDS = ['message', 'reasoning', 'plan', 'report'] as const;

/** One finished block of text. */
export interface AgentMessage {
  /** Unique in its session, and the same each time that it is read, by a plugin or from a file. */
  readonly id: string;
  /** `report`: the last words of a `subagent`. Default: `message`. */
  readonly kind?: (typeof KINDS)[number] | undefined;
  /** Never a signature, or encrypted reasoning (AEP-0007 §7). */
  readonly text: string | undefined;
  readonly subagent?: string | undefined;
  /**
   * Marks the answer of a turn, for agents whose hooks leave it out. An import that adds the end of
   * the turn skips this message, because that end has the same text.
   */
  readonly isAnswer?: boolean | undefined;
}

/** Returns whether a message has more than white space. Others get no Event. */
export function hasText({ text = '' }: Pick<AgentMessage, 'text'>): boolean {
  return text.trim() !== '';
}

/**
 * Returns the Event of a message: `x.{agent}.message.replied`. It is stored only from the capture
 * level `redacted` on, and only if answers are stored, too.
 */
export function messageEvent(agent: string, message: AgentMessage): HookEvent {
  const { kind = 'message', text, subagent, isAnswer } = message;
  const id = message.id.slice(0, MAX_IDENTIFIER_LENGTH).toWellFormed();
  const data = { message_id: id, kind, text, subagent, is_answer: isAnswer === true || undefined };
  return { ...vendorEvent(agent, 'message.replied', data), subject: id };
}

/** Maps the common hook `Message`, whose members are an {@link AgentMessage}. */
export function mapMessage(agent: string, call: HookCall): HookEvent {
  return messageEvent(agent, {
    id: call.required('id'),
    kind: KINDS.find((kind) => kind === call.text('kind')),
    text: call.text('text'),
    subagent: call.identifier('subagent'),
    isAnswer: call.flag('isAnswer'),
  });
}

const TASK_NOTICE = /^\s*<task-notification>\s*<task-id>([\w-]{1,100})<\/task-id>/;

/**
 * Returns the report of a background subagent from its `<task-notification>`, in the form that
 * Claude Code has introduced. Undefined for other texts.
 *
 * @param time when the notice was written, in milliseconds since 1970
 */
export function findTaskReport(notice: string, time: number): AgentMessage | undefined {
  const subagent = TASK_NOTICE.exec(notice)?.[1];
  const start = notice.indexOf('<result>');
  const end = notice.lastIndexOf('</result>');
  if (subagent === undefined || start < 0 || end < start) return undefined;

  const text = unescapeXml(notice.slice(start + '<result>'.length, end));
  return { id: `${subagent}.${time}`, kind: 'report', text, subagent };
}

/** Returns the thoughts in the parts of a message, in the forms that the APIs of models have. */
export function thinkingText(content: unknown): string {
  return objects(content)
    .filter(({ type, thought }) => type === 'thinking' || type === 'reasoning' || thought === true)
    .filter(({ redacted }) => redacted !== true)
    .flatMap((part) => ownString(part, 'thinking') ?? ownString(part, 'text') ?? [])
    .join('\n\n');
}
