// An agent's messages, other than a turn's final answer. The core type is still reserved, so these
// use a vendor type with the payload from AEP-0007 §2.
import { vendorEvent } from '@aepkit/model/activity/vendor-events';
import { MAX_IDENTIFIER_LENGTH } from '@aepkit/taxonomy/internal';
import { BoundedMap, ownString } from '@aepkit/utils';

import type { HookCall } from './hook-call.js';
import type { HookEvent } from './hook-event.js';
import { unescapeXml } from './prompts.js';
import { objects } from './read-json.js';

const KINDS = ['message', 'reasoning', 'plan', 'report'] as const;

export interface AgentMessage {
  /** Unique within the session, and the same whether it comes from a plugin or a transcript. */
  readonly id: string;
  /**
   * A `report` is a subagent's final message.
   *
   * @defaultValue 'message'
   */
  readonly kind?: (typeof KINDS)[number] | undefined;
  /** Must not be a signature or encrypted reasoning (AEP-0007 §7). */
  readonly text: string | undefined;
  readonly subagent?: string | undefined;
  /**
   * Marks the turn's answer, for agents whose hooks omit it. An import that adds the end of the
   * turn skips this message, since the end has the same text.
   */
  readonly isAnswer?: boolean | undefined;
}

/** Returns false for blank messages, which don't get an Event. */
export function hasText({ text = '' }: Pick<AgentMessage, 'text'>): boolean {
  return text.trim() !== '';
}

/**
 * Returns `x.{agent}.message.replied`. It's only stored at `redacted` and above, and only if
 * answers are too.
 */
export function messageEvent(agent: string, message: AgentMessage): HookEvent {
  const { kind = 'message', text, subagent, isAnswer } = message;
  const id = message.id.slice(0, MAX_IDENTIFIER_LENGTH).toWellFormed();
  const data = { message_id: id, kind, text, subagent, is_answer: isAnswer === true || undefined };
  return { ...vendorEvent(agent, 'message.replied', data), subject: id };
}

/** Maps the common `Message` hook, whose payload is an {@link AgentMessage}. */
export function mapMessage(agent: string, call: HookCall): HookEvent {
  return messageEvent(agent, {
    id: call.required('id'),
    kind: KINDS.find((kind) => kind === call.text('kind')),
    text: call.text('text'),
    subagent: call.identifier('subagent'),
    isAnswer: call.flag('isAnswer'),
  });
}

const MAX_SUBAGENTS = 100;
const MAX_HELD_MESSAGES = 100;

type TimedMessage = AgentMessage & { readonly time: number };

/** Holds what subagents say until their next call. Without one, it was their report. */
export class SubagentMessages {
  readonly #held = new BoundedMap<readonly TimedMessage[]>(MAX_SUBAGENTS);

  hold(subagent: string, { id, text, time }: TimedMessage): void {
    const messages = [...(this.#held.get(subagent) ?? []), { id, text, time, subagent }];
    if (hasText({ text })) this.#held.set(subagent, messages.slice(-MAX_HELD_MESSAGES));
  }

  take(subagent = ''): readonly TimedMessage[] {
    const messages = this.#held.get(subagent) ?? [];
    this.#held.delete(subagent);
    return messages;
  }
}

const TASK_NOTICE = /^\s*<task-notification>\s*<task-id>([\w-]{1,100})<\/task-id>/;

/**
 * Extracts a background subagent's report from a Claude Code-style `<task-notification>`. Returns
 * undefined for any other text.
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

/** Extracts the reasoning from a message's parts, in any of the common model API formats. */
export function thinkingText(content: unknown): string {
  return objects(content)
    .filter(({ type, thought }) => type === 'thinking' || type === 'reasoning' || thought === true)
    .filter(({ redacted }) => redacted !== true)
    .flatMap((part) => ownString(part, 'thinking') ?? ownString(part, 'text') ?? [])
    .join('\n\n');
}
