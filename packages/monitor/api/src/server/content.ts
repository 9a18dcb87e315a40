// Hides content by the schema of a response. Whatever the schema does not show to be harmless is
// hidden, so a forgotten mark costs a null, and never a leak.
import type { Principal } from '@aepkit/access';
import { isObject, own } from '@aepkit/utils';
import type { TSchema } from 'typebox';

import { type Data, type JsonSchema, VISIBILITY } from '../schema.js';

/** The schema of a value that has none. */
const UNDECLARED: JsonSchema = {};

/**
 * Returns whether a caller may read content. A caller without a token may be another user of this
 * machine, so its `ceiling` limits the capture level.
 */
export function mayReadContent({ ceiling = 'full' }: Principal): boolean {
  return ceiling === 'full';
}

/**
 * Returns a value as a caller may see it. Without the right to content, strings become null unless
 * the schema lists them or marks them, and properties that the schema lacks are left out.
 */
export function visibleTo<Schema extends TSchema>(
  caller: Principal,
  schema: Schema,
  value: Data<Schema>,
): Data<Schema> {
  return mayReadContent(caller) ? value : (hideContent(schema, value) as Data<Schema>);
}

function hideContent(schema: JsonSchema, value: unknown): unknown {
  if (schema[VISIBILITY] === 'prefiltered') return value;
  if (schema.anyOf !== undefined) return hideInUnion(schema.anyOf, value);
  if (typeof value === 'string') return isVisibleString(schema, value) ? value : null;
  if (Array.isArray(value)) {
    return value.map((item, index) => hideContent(findItemSchema(schema, index), item));
  }
  return isObject(value) ? hideInObject(schema, value) : value;
}

function isVisibleString(schema: JsonSchema, value: string): boolean {
  if (schema[VISIBILITY] !== undefined) return true;
  return schema.const === value || schema.enum?.includes(value) === true;
}

function findItemSchema({ items }: JsonSchema, index: number): JsonSchema {
  return (Array.isArray(items) ? items[index] : items) ?? UNDECLARED;
}

function hideInObject(schema: JsonSchema, value: object): object {
  const visible: [name: string, value: unknown][] = [];
  for (const [name, property] of Object.entries(value)) {
    const propertySchema = findPropertySchema(schema, name);
    if (propertySchema !== undefined) visible.push([name, hideContent(propertySchema, property)]);
  }
  return Object.fromEntries(visible);
}

/** Returns undefined if even the name of the property can be content. */
function findPropertySchema(schema: JsonSchema, name: string): JsonSchema | undefined {
  const declared = own(schema.properties, name) as JsonSchema | undefined;
  if (declared !== undefined) return declared;
  if (!isVisibleString(schema.propertyNames ?? UNDECLARED, name)) return undefined;
  return Object.values(schema.patternProperties ?? {})[0] ?? UNDECLARED;
}

/** If a value could belong to several branches, only what all of them show remains. */
function hideInUnion(branches: readonly JsonSchema[], value: unknown): unknown {
  const possible = branches.filter((branch) => couldDescribe(branch, value));
  if (possible.length === 0) return hideContent(UNDECLARED, value);
  return possible.reduce((rest, branch) => hideContent(branch, rest), value);
}

/** Compares only types and constants, which is how the branches of a union differ. */
function couldDescribe(schema: JsonSchema, value: unknown): boolean {
  if (schema.const !== undefined) return schema.const === value;
  if (schema.enum !== undefined) return schema.enum.includes(value);
  if (schema.type === undefined) return true;
  if (schema.type === 'array') return Array.isArray(value);
  if (schema.type !== 'object') return schema.type === typeof value;
  if (!isObject(value)) return false;
  return Object.entries(schema.properties ?? {}).every(
    ([name, property]) => property.const === undefined || property.const === value[name],
  );
}
