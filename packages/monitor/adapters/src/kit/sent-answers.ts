// A remote answer only counts once the agent acts on it. Until then, the session has just the
// command's ack, which means "going to try" (AEP-0004 §1).
import type { AepEvent, Capture, JsonObject, JsonValue } from '@aepkit/envelope';
import { canonicalJson } from '@aepkit/envelope/internal';
import { isAllowing } from '@aepkit/model/preview';
import { defined, own, ownString } from '@aepkit/utils';

/** An answer that is on its way to the agent. */
export interface SentAnswer {
  /** The id of the command that carried it. */
  readonly command: string | undefined;
  /** When it was acknowledged, in milliseconds since 1970. */
  readonly time: number;
  /** Undefined for forms, and at the `none` level. */
  readonly option: string | undefined;
  /** Who sent the command. */
  readonly by: string | undefined;
  /**
   * The full `attention.answered` payload, including reason and values. It's only kept in memory,
   * because acks can't carry content.
   */
  readonly whole?: AnswerPayload;
}

interface AnswerPayload {
  readonly capture: Capture;
  readonly data: JsonObject;
}

/** Reconstructs an answer from its ack. */
export function parseSentAnswer({ cause, time, data }: AepEvent): SentAnswer {
  return {
    command: cause,
    time: Date.parse(time),
    option: ownString(data, 'option'),
    by: ownString(data, 'by'),
  };
}

/** Returns a metadata-only `attention.answered` payload. */
export function toBarePayload({ option, by }: SentAnswer): AnswerPayload {
  return {
    capture: 'metadata',
    data: defined({ answer: defined({ option }), by, via: 'control' }),
  };
}

/**
 * Returns whether the answer that the agent applied could be the one we sent. If not, the user
 * answered in the terminal first.
 */
export function isSameAnswer(sent: SentAnswer, applied: JsonObject): boolean {
  if (applied.option === 'allow') return isAllowing(sent.option);
  if (applied.option !== undefined) return applied.option === sent.option;
  const values = own(sent.whole?.data.answer, 'values');
  if (values === undefined || applied.values === undefined) return true;
  return toComparable(values) === toComparable(applied.values);
}

/** The order of a field's selections doesn't matter. */
function toComparable(values: JsonValue): string {
  const fields = Object.entries(values ?? {}).map(([id, value]) => [id, [value].flat().sort()]);
  return canonicalJson(Object.fromEntries(fields) as JsonObject);
}
