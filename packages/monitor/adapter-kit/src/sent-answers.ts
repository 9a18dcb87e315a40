// An answer from elsewhere counts only when the agent shows its effect. Until then the session has
// just the ack of the command, which says "going to try" (AEP-0004 §1).
import type { AepEvent, Capture, JsonObject } from '@aepkit/envelope';
import { canonicalJson } from '@aepkit/envelope/internal';
import { isAllowing } from '@aepkit/preview';
import { defined, own, ownString } from '@aepkit/utils';

/** An answer that is on its way to the agent. */
export interface SentAnswer {
  /** Id of its command. */
  readonly command: string | undefined;
  /** Time of its ack, in milliseconds since 1970. */
  readonly time: number;
  /** Undefined for a form, and at the capture level `none`. */
  readonly option: string | undefined;
  /** Name of the sender of the command. */
  readonly by: string | undefined;
  /**
   * Payload of its `attention.answered`, with reason and values. It stays in memory only, because
   * an ack has no members for content.
   */
  readonly whole?: AnswerPayload;
}

/** Payload of an `attention.answered`, and the capture level that it needs. */
interface AnswerPayload {
  readonly capture: Capture;
  readonly data: JsonObject;
}

/** Returns the answer that an ack is about. */
export function parseSentAnswer({ cause, time, data }: AepEvent): SentAnswer {
  return {
    command: cause,
    time: Date.parse(time),
    option: ownString(data, 'option'),
    by: ownString(data, 'by'),
  };
}

/** Returns the payload of the `attention.answered` for an answer, without content. */
export function toBarePayload({ option, by }: SentAnswer): AnswerPayload {
  return {
    capture: 'metadata',
    data: defined({ answer: defined({ option }), by, via: 'control' }),
  };
}

/**
 * Returns whether the answer that an agent has applied can be the one that was sent. If not, the
 * person was quicker in the terminal.
 */
export function isSameAnswer(sent: SentAnswer, applied: JsonObject): boolean {
  if (applied.option === 'allow') return isAllowing(sent.option);
  if (applied.option !== undefined) return applied.option === sent.option;
  const values = own(sent.whole?.data.answer, 'values');
  if (values === undefined || applied.values === undefined) return true;
  return canonicalJson(values) === canonicalJson(applied.values);
}
