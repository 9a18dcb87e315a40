import type { AepEvent, Capture, JsonObject, JsonValue } from '@aepkit/envelope';

import { type PayloadSchema, payloadSchemas } from '../src/index.js';

const LEVELS = ['none', 'metadata', 'redacted', 'full'];
const rank = (level: string): number => LEVELS.indexOf(level);

/**
 * A second implementation of `gate`: works on objects, follows the annotations of the schemas, and
 * is as simple as possible.
 */
export function lowerPlainly(event: AepEvent, ceiling: Capture): AepEvent {
  const source = event.capture ?? 'metadata';
  const schema = Object.hasOwn(payloadSchemas, event.type)
    ? payloadSchemas[event.type as keyof typeof payloadSchemas]
    : undefined;
  const annotated = schema?.properties !== undefined;
  const copy = structuredClone(event) as { capture?: Capture; data?: JsonObject };
  if (rank(source) <= rank(ceiling)) {
    if (ceiling === 'none') delete copy.data;
    else if (annotated && copy.data !== undefined) {
      copy.data = prune(schema, copy.data, rank(ceiling), undefined, 0) as JsonObject;
    }
    return copy as AepEvent;
  }
  const target = ceiling === 'none' ? 'none' : 'metadata';
  copy.capture = target;
  if (target === 'none' || !annotated) delete copy.data;
  else if (copy.data !== undefined) {
    copy.data = prune(schema, copy.data, rank(target), event, 0) as JsonObject;
  }
  return copy as AepEvent;
}

const GONE = Symbol('gone');

/** `lowered` is the Event if `[metadata*]` members are replaced, otherwise `undefined`. */
function prune(
  schema: PayloadSchema,
  value: JsonValue,
  limit: number,
  lowered: AepEvent | undefined,
  index: number,
): JsonValue | typeof GONE {
  const inner = schema.items ?? schema;
  const looksInside = gated(inner);
  if (schema.type === 'array' && looksInside) {
    if (!Array.isArray(value)) return misfit(value, lowered);
    return (value as JsonValue[])
      .map((element, at) => prune(inner, element, limit, lowered, at))
      .filter((element) => element !== GONE);
  }
  if (!looksInside) return value;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return misfit(value, lowered);
  }
  const object = value as JsonObject;
  const kept = Object.entries(object).map(([name, member]) => {
    const known =
      schema.properties !== undefined && Object.hasOwn(schema.properties, name)
        ? schema.properties[name]
        : undefined;
    if (known === undefined) return [name, member];
    if (rank(known['x-aep-capture']!) > limit) return [name, GONE];
    if (lowered !== undefined && known.$comment !== undefined) {
      return [name, degrade(known.$comment, { object, member, index }, lowered)];
    }
    return [name, prune(known, member, limit, lowered, index)];
  });
  return Object.fromEntries(kept.filter(([, member]) => member !== GONE)) as JsonObject;
}

/** Returns the replacement of a `[metadata*]` member of `object`. */
function degrade(
  comment: string,
  { object, member, index }: { object: JsonObject; member: JsonValue; index: number },
  lowered: AepEvent,
): JsonValue | typeof GONE {
  if (comment.includes('prompt')) {
    const kind = typeof object.kind === 'string' ? object.kind : 'attention';
    const subject = lowered.subject === undefined ? '' : `: ${lowered.subject}`;
    return `${lowered.agent} requests ${kind}${subject}`;
  }
  if (comment.includes('label')) {
    const id = Object.hasOwn(object, 'id') ? object.id : undefined;
    return typeof id === 'string' || typeof id === 'number' ? String(id) : String(index + 1);
  }
  if (typeof member !== 'object' || member === null || Array.isArray(member)) {
    return misfit(member, lowered);
  }
  const answers = Object.entries(member);
  return Object.fromEntries(
    answers.filter(([, answer]) => typeof answer === 'number' || typeof answer === 'boolean'),
  );
}

function misfit(value: JsonValue, lowered: AepEvent | undefined): JsonValue | typeof GONE {
  return lowered === undefined ||
    value === null ||
    typeof value === 'number' ||
    typeof value === 'boolean'
    ? value
    : GONE;
}

function gated(schema: PayloadSchema): boolean {
  return Object.values(schema.properties ?? {}).some(
    (member) =>
      (member['x-aep-capture'] ?? 'metadata') !== 'metadata' ||
      member.$comment !== undefined ||
      gated(member) ||
      (member.items !== undefined && gated(member.items)),
  );
}
