// The keywords that we add to JSON Schema, and the schemas that many routes share.
import * as Type from 'typebox';

/** Marks a value as visible to callers without content access, and says why. */
export const VISIBILITY = 'x-visibility';
/** Completes the error message "… must be" when the generated wording would be poor. */
export const EXPECTED = 'x-expected';
/** Allows a list parameter to be comma-separated. */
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

/** The type that a schema describes, with read-only arrays. Optional properties allow undefined. */
export type Data<Schema extends Type.TSchema> = Relaxed<Type.Static<Schema>>;

type Relaxed<T> = T extends readonly unknown[]
  ? { readonly [Index in keyof T]: Relaxed<T[Index]> }
  : T extends object
    ? { [Name in keyof T]: Relaxed<T[Name]> | (undefined extends T[Name] ? undefined : never) }
    : T;

/**
 * A string that every caller may see, such as an id or tool name. All other strings in a response
 * are content, and become null for callers without content access.
 */
export const METADATA = Type.String({ [VISIBILITY]: 'metadata' });

export interface Prefiltered {
  readonly [VISIBILITY]: 'prefiltered';
}

/**
 * Marks a value that the handler has already filtered for the caller, such as an Event gated to
 * their capture level. The server passes it through unchanged.
 */
export function prefiltered<Schema extends Type.TSchema>(schema: Schema): Schema & Prefiltered {
  return { ...schema, [VISIBILITY]: 'prefiltered' };
}

export function nullable<Schema extends Type.TSchema>(
  schema: Schema,
  options?: Type.TSchemaOptions,
): Type.TUnion<[value: Schema, absent: Type.TNull]> {
  return Type.Union([schema, Type.Null()], options);
}

/**
 * Describes an object with arbitrary keys. Keys can be content too, so unless `names` is
 * {@link METADATA}, callers without content access get an empty object.
 */
export function record<Value extends Type.TSchema>(names: Type.TString, values: Value) {
  return Type.Record(Type.String(), values, { propertyNames: names });
}

/** Sets the value that the handler receives when a request omits the parameter. */
export function withDefault<Schema extends Type.TSchema>(
  schema: Schema,
  value: Data<Schema>,
): Schema & { readonly default: unknown } {
  return { ...schema, default: value };
}

export const NUMBER = Type.Number();
export const NUMBER_OR_NULL = nullable(NUMBER);
/** Text that people or agents wrote. Null if it was not stored, or if the caller may not see it. */
export const CONTENT = nullable(Type.String());
export const ANY_OBJECT = Type.Unsafe<Readonly<Record<string, unknown>>>({ type: 'object' });
export const EMPTY = Type.Object({});

/** The body of an error response. Some errors have further properties. */
export const ERROR = Type.Object(
  { error: METADATA, detail: Type.Optional(METADATA) },
  { title: 'Error' },
);
