// The keywords that we add to JSON Schema, and the schemas that many routes share.
import * as Type from 'typebox';

/** Says why a caller without the right to content may see a value. */
export const VISIBILITY = 'x-visibility';
/** Completes the error message "… must be", if the schema itself would give a poor one. */
export const EXPECTED = 'x-expected';
/** Allows commas between the items of a list in a query. */
export const COMMAS = 'x-commas';

/** The keywords of a schema that this package reads. */
export interface JsonSchema {
  readonly [VISIBILITY]?: 'metadata' | 'prefiltered';
  readonly [EXPECTED]?: string;
  readonly [COMMAS]?: boolean;
  readonly title?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly type?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly JsonSchema[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly items?: JsonSchema | JsonSchema[];
  readonly maxItems?: number;
  readonly properties?: Readonly<Record<string, JsonSchema>>;
  readonly patternProperties?: Readonly<Record<string, JsonSchema>>;
  readonly propertyNames?: JsonSchema;
}

/** The values that a schema describes. Lists are read-only, and optional means also undefined. */
export type Data<Schema extends Type.TSchema> = Relaxed<Type.Static<Schema>>;

type Relaxed<T> = T extends readonly unknown[]
  ? { readonly [Index in keyof T]: Relaxed<T[Index]> }
  : T extends object
    ? { [Name in keyof T]: Relaxed<T[Name]> | (undefined extends T[Name] ? undefined : never) }
    : T;

/**
 * A string that every caller may see, such as an id or the name of a tool. Any other string of a
 * response is content: it becomes null for a caller without the right to content.
 */
export const METADATA = Type.String({ [VISIBILITY]: 'metadata' });

/** A schema that {@link prefiltered} has marked. */
export interface Prefiltered {
  readonly [VISIBILITY]: 'prefiltered';
}

/**
 * Marks a value that the handler has already reduced to what the caller may see, such as an Event
 * at the capture level of the caller. The server passes all of it on.
 */
export function prefiltered<Schema extends Type.TSchema>(schema: Schema): Schema & Prefiltered {
  return { ...schema, [VISIBILITY]: 'prefiltered' };
}

/** Returns a schema for the same values, or null. */
export function nullable<Schema extends Type.TSchema>(
  schema: Schema,
  options?: Type.TSchemaOptions,
): Type.TUnion<[value: Schema, absent: Type.TNull]> {
  return Type.Union([schema, Type.Null()], options);
}

/**
 * Returns a schema for objects with any property names. Names are strings too: unless `names` is
 * {@link METADATA}, a caller without the right to content gets an empty object.
 */
export function record<Value extends Type.TSchema>(names: Type.TString, values: Value) {
  return Type.Record(Type.String(), values, { propertyNames: names });
}

/** Gives a parameter the value that the handler gets if a request lacks it. */
export function withDefault<Schema extends Type.TSchema>(
  schema: Schema,
  value: Data<Schema>,
): Schema & { readonly default: unknown } {
  return { ...schema, default: value };
}

/** Any number. */
export const NUMBER = Type.Number();
/** A number, or null. */
export const NUMBER_OR_NULL = nullable(NUMBER);
/** Text that people or agents wrote. Null if it was not stored, or if the caller may not see it. */
export const CONTENT = nullable(Type.String());
/** An object with any properties. */
export const ANY_OBJECT = Type.Unsafe<Readonly<Record<string, unknown>>>({ type: 'object' });
/** An object without properties. */
export const EMPTY = Type.Object({});

/** The body of an error response. Some errors have further properties. */
export const ERROR = Type.Object(
  { error: METADATA, detail: Type.Optional(METADATA) },
  { title: 'Error' },
);
