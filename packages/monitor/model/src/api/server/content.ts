// Hides content based on the response schema. Anything not marked as safe is hidden, so a forgotten
// annotation produces a null rather than a leak.
import type { Principal } from '@aepkit/access';
import { isObject, own } from '@aepkit/utils';
import type { TSchema } from 'typebox';

import { type Data, type JsonSchema, VISIBILITY } from '../schema.js';

const UNDECLARED: JsonSchema = {};

/**
 * Returns whether a caller has content access. A caller without a token could be another user on
 * this machine, so it gets a lower `ceiling`.
 */
export function mayReadContent({ ceiling = 'full' }: Principal): boolean {
  return ceiling === 'full';
}

/**
 * Filters a value for a caller. Without content access, strings become null unless the schema
 * enumerates or marks them, and undeclared properties are dropped.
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
    return value.map((item, index) => hideContent(getItemSchema(schema, index), item));
  }
  return isObject(value) ? hideInObject(schema, value) : value;
}

function isVisibleString(schema: JsonSchema, value: string): boolean {
  if (schema[VISIBILITY] !== undefined) return true;
  return schema.const === value || schema.enum?.includes(value) === true;
}

function getItemSchema({ items }: JsonSchema, index: number): JsonSchema {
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

/** Returns undefined if the property name itself could be content. */
function findPropertySchema(schema: JsonSchema, name: string): JsonSchema | undefined {
  const declared = own(schema.properties, name) as JsonSchema | undefined;
  if (declared !== undefined) return declared;
  if (!isVisibleString(schema.propertyNames ?? UNDECLARED, name)) return undefined;
  return Object.values(schema.patternProperties ?? {})[0] ?? UNDECLARED;
}

/** If several branches could match, keeps only what all of them allow. */
function hideInUnion(branches: readonly JsonSchema[], value: unknown): unknown {
  const candidates = branches.filter((branch) => couldMatch(branch, value));
  if (candidates.length === 0) return hideContent(UNDECLARED, value);
  return candidates.reduce((rest, branch) => hideContent(branch, rest), value);
}

/** Compares only types and constants, which is how the branches of a union differ. */
function couldMatch(schema: JsonSchema, value: unknown): boolean {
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
