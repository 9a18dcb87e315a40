// The rules for whatever no schema lists: all of a vendor payload, and a caller's own members in a
// registered type. The specification counts both as metadata (AEP-0002 §5.1.4), which every reader
// gets, so only whoever makes the Event can keep text and secrets out of them.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { elementsOf, isObject, setOwn } from '@aepkit/utils';

import { gateData } from './gate-data.js';
import { listedMembers, type MemberTree } from './generated/members.js';
import { redactObject, type Redactor } from './redactor.js';
import { PREVIEW_DIGEST, SHOWN_IN } from './shown-in.js';

/** A member's name can be text too, as in a map from search queries to counts. */
const IDENTIFIER = /^[\w$.-]{1,64}$/;

/** These say whether a request may be allowed, so no pipeline gets to change or lose them. */
const REQUEST_MEMBERS: MemberTree = {
  ...listedMembers.get('attention.requested'),
  [SHOWN_IN]: 0,
  [PREVIEW_DIGEST]: 0,
};

/** Whether a type's schema lists any members. */
export function hasSchema(type: string): boolean {
  return listedMembers.has(type);
}

/**
 * Whether a payload has anything that needs a capture level above `metadata` (AEP-0001 §8.2). In a
 * type without a schema, that's any string, and any member whose name isn't an identifier.
 *
 * @example
 * ```ts
 * hasContent('x.shop.message.sent', { text: 'Hello' }); // true
 * hasContent('x.shop.message.sent', { bytes: 5 }); // false
 * ```
 */
export function hasContent(type: string, data: JsonObject): boolean {
  const atMetadata = hasSchema(type)
    ? gateData(type, data, 'metadata', { agent: '' })
    : withoutText(data);
  return atMetadata !== data;
}

/**
 * Removes strings, and members whose names aren't identifiers. Returns the same object if there are
 * none.
 */
export function withoutText(data: JsonObject): JsonObject {
  const kept: Record<string, JsonValue> = {};
  let isChanged = false;
  for (const [name, value] of Object.entries(data)) {
    const next = IDENTIFIER.test(name) ? valueWithoutText(value) : undefined;
    if (next !== undefined) setOwn(kept, name, next);
    isChanged ||= next !== value;
  }
  return isChanged ? kept : data;
}

function valueWithoutText(value: JsonValue): JsonValue | undefined {
  if (typeof value === 'string') return undefined;
  if (isObject(value)) return withoutText(value);
  if (!Array.isArray(value)) return value;

  const elements = elementsOf(value);
  const kept: JsonValue[] = [];
  for (const element of elements) {
    const next = valueWithoutText(element);
    // Removing only this element would shift the others.
    if (next === undefined) return undefined;
    kept.push(next);
  }
  return kept.every((element, index) => element === elements[index]) ? elements : kept;
}

/** Whether a payload has unlisted members at any depth. */
export function hasUnlisted(type: string, data: JsonObject): boolean {
  return exceeds(treeOf(type), data);
}

function exceeds(tree: MemberTree, value: JsonValue | undefined): boolean {
  if (!isObject(value)) {
    return elementsOf(value).some((element) => isObject(element) && exceeds(tree, element));
  }
  return Object.keys(value).some((name) => {
    const node = findMember(tree, name);
    return node === undefined || (node !== 0 && exceeds(node, value[name]));
  });
}

/** Removes unlisted members at any depth. */
export function withoutUnlisted(type: string, data: JsonObject): JsonObject {
  return mapUnlisted(treeOf(type), data, () => ({}));
}

/**
 * Redacts unlisted members at any depth, including their names. Returns the same object if that
 * changes nothing.
 *
 * @throws the redactor's errors
 */
export function redactUnlisted(type: string, data: JsonObject, redactor: Redactor): JsonObject {
  return mapUnlisted(treeOf(type), data, (members) => {
    const redacted = redactObject(members, redactor);
    return JSON.stringify(redacted) === JSON.stringify(members) ? members : redacted;
  });
}

function treeOf(type: string): MemberTree {
  return type === 'attention.requested' ? REQUEST_MEMBERS : (listedMembers.get(type) ?? {});
}

/** An untrusted name such as `constructor` must not match an inherited property. */
function findMember(tree: MemberTree, name: string): MemberTree | 0 | undefined {
  return Object.hasOwn(tree, name) ? tree[name] : undefined;
}

type Transform = (members: JsonObject) => JsonObject;

/** Transforms an object's unlisted members together, since one may name the secret in another. */
function mapUnlisted(tree: MemberTree, data: JsonObject, transform: Transform): JsonObject {
  const listed: Record<string, JsonValue> = {};
  let unlisted: Record<string, JsonValue> | undefined;
  let isChanged = false;
  for (const [name, value] of Object.entries(data)) {
    const node = findMember(tree, name);
    if (node === undefined) {
      unlisted ??= {};
      setOwn(unlisted, name, value);
    } else {
      listed[name] = node === 0 ? value : mapNested(node, value, transform);
      isChanged ||= listed[name] !== value;
    }
  }
  const transformed = unlisted && transform(unlisted);
  return isChanged || transformed !== unlisted ? { ...listed, ...transformed } : data;
}

function mapNested(tree: MemberTree, value: JsonValue, transform: Transform): JsonValue {
  if (isObject(value)) return mapUnlisted(tree, value, transform);
  const elements = elementsOf(value);
  const mapped = elements.map((element) =>
    isObject(element) ? mapUnlisted(tree, element, transform) : element,
  );
  return mapped.every((element, index) => element === elements[index]) ? value : mapped;
}
