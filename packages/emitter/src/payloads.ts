import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { defined, own, ownString } from '@aepkit/envelope/internal';
import { type Choice, type FieldSpec, gateData } from '@aepkit/taxonomy';

import type { RequestMemory } from './epoch-store.js';
import { EmitterError } from './errors.js';
import { objects } from './members.js';

const NEEDS: ReadonlyMap<JsonValue | undefined, 'value' | 'from' | undefined> = new Map([
  ['add', 'value'],
  ['replace', 'value'],
  ['test', 'value'],
  ['move', 'from'],
  ['copy', 'from'],
  ['remove', undefined],
]);
const POINTER = /^(?:\/(?:[^~/]|~[01])*)*$/;

/** Returns the key of a state. States without a key belong together, too. */
export function stateKey(data: JsonObject | undefined): string {
  const key = own(data, 'key');
  return typeof key === 'string' ? `k${key}` : '';
}

/** Returns the revision of a state. Undefined if it has none. */
export function stateRevision(data: JsonObject | undefined): number | undefined {
  const rev = own(data, 'rev');
  return typeof rev === 'number' ? rev : undefined;
}

/**
 * Throws {@link EmitterError} `invalid-delta` unless `delta` is a list of RFC 6902 operations (AEP-0002 §5.4). It is not applied to the state,
 * because that would need a copy of the state.
 */
export function checkDelta(data: JsonObject | undefined): void {
  const delta = own(data, 'delta');
  if (!Array.isArray(delta)) return;
  (delta as readonly JsonValue[]).forEach((operation, index) => {
    if (!isOperation(operation)) throw new EmitterError('invalid-delta', 'must be an operation of RFC 6902', { path: `$.data.delta[${index}]` });
  });
}

function isOperation(operation: JsonValue): boolean {
  const op = own(operation, 'op');
  if (!NEEDS.has(op) || !isPointer(own(operation, 'path'))) return false;
  const needed = NEEDS.get(op);
  if (needed === 'value') return own(operation, 'value') !== undefined;
  return needed === undefined || isPointer(own(operation, 'from'));
}

function isPointer(value: JsonValue | undefined): boolean {
  return typeof value === 'string' && POINTER.test(value);
}

/** Returns a request as a store keeps it, and its options with the labels that they have in the Event. */
export function requestOf({ id, subject, run, data }: { readonly id: string; readonly subject?: string | undefined; readonly run?: string | undefined; readonly data?: JsonObject | undefined }): {
  readonly request: RequestMemory;
  readonly options: readonly Choice[] | undefined;
} {
  // Structure only: a store keeps it on the disk, and no ceiling is asked again.
  const shown = data === undefined ? undefined : gateData('attention.requested', data, 'metadata', { agent: '' });
  const form = own(shown, 'fields');
  const fields = Array.isArray(form) ? (form as unknown as readonly FieldSpec[]) : undefined;
  const request = defined({ id, kind: ownString(shown, 'kind') ?? 'other', subject, run, options: choicesOf(shown), fields });
  return { request, options: choicesOf(data) };
}

/** Returns options without other members, which a vendor may have added. */
function choicesOf(data: JsonObject | undefined): readonly Choice[] | undefined {
  const options = own(data, 'options');
  if (!Array.isArray(options)) return undefined;
  return objects(options).flatMap((option) => {
    const [id, label] = [ownString(option, 'id'), ownString(option, 'label')];
    return id !== undefined && label !== undefined ? [{ id, label }] : [];
  });
}

/** Returns the length of values as JSON, in UTF-16 units. */
export function sizeOf(...values: readonly unknown[]): number {
  return values.reduce((sum: number, value) => sum + (value === undefined ? 0 : JSON.stringify(value as JsonValue).length), 0);
}
