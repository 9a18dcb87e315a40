// Functions that describe JSON values. One description gives the JSON Schema for OpenAPI, and the
// type for the compiler.

declare const TYPE: unique symbol;

/** Describes values of a type. The compiler compares what a route returns with its description. */
export interface Schema<T> {
  /** JSON Schema, as OpenAPI uses it. */
  readonly json: Readonly<Record<string, unknown>>;
  readonly isOptional?: boolean;
  /** Exists for the compiler only. */
  readonly [TYPE]?: () => T;
}

/** A member that an object can lack. */
export interface Optional {
  readonly isOptional: true;
}

/** Type of the values that a schema describes. */
export type TypeOf<S> = S extends Schema<infer T> ? T : never;

/** An object with these members. */
export type ObjectOf<M> = {
  -readonly [Name in keyof M as M[Name] extends Optional ? never : Name]: TypeOf<M[Name]>;
} & {
  -readonly [Name in keyof M as M[Name] extends Optional ? Name : never]?: TypeOf<M[Name]>;
};

/** Any string. */
export const string: Schema<string> = { json: { type: 'string' } };
/** Any number. */
export const number: Schema<number> = { json: { type: 'number' } };
/** True or false. */
export const boolean: Schema<boolean> = { json: { type: 'boolean' } };
/** A string, or null. */
export const stringOrNull: Schema<string | null> = { json: { type: ['string', 'null'] } };
/** A number, or null. */
export const numberOrNull: Schema<number | null> = { json: { type: ['number', 'null'] } };
/** Any JSON value. */
export const anything: Schema<unknown> = { json: {} };
/** An object with any members. */
export const anyObject: Schema<object> = { json: { type: 'object' } };

/** One of these strings. */
export function oneOf<T extends string>(...values: readonly T[]): Schema<T> {
  return { json: { type: 'string', enum: values } };
}

/** The same values, or null. */
export function orNull<T>({ json }: Schema<T>): Schema<T | null> {
  return { json: { anyOf: [json, { type: 'null' }] } };
}

/** A member that an object can lack. */
export function optional<T>({ json }: Schema<T>): Schema<T | undefined> & Optional {
  return { json, isOptional: true };
}

/** Lists of any length. */
export function list<T>({ json }: Schema<T>): Schema<readonly T[]> {
  return { json: { type: 'array', items: json } };
}

/** Lists of a fixed length. */
export function tuple<T extends readonly unknown[]>(
  ...items: { readonly [Index in keyof T]: Schema<T[Index]> }
): Schema<Readonly<T>> {
  return {
    json: {
      type: 'array',
      prefixItems: items.map(({ json }) => json),
      minItems: items.length,
      items: false,
    },
  };
}

/** Objects with any member names, such as keys of sessions. All their values have this schema. */
export function map<T>({ json }: Schema<T>): Schema<Readonly<Record<string, T>>> {
  return { json: { type: 'object', additionalProperties: json } };
}

/** Objects with these members. */
export function object<M extends Record<string, Schema<unknown>>>(members: M): Schema<ObjectOf<M>> {
  const entries = Object.entries(members);
  const required = entries
    .filter(([, { isOptional }]) => isOptional !== true)
    .map(([name]) => name);
  return {
    json: {
      type: 'object',
      properties: Object.fromEntries(entries.map(([name, { json }]) => [name, json])),
      required,
    },
  };
}

/** Objects of one of these forms. */
export function either<S extends readonly Schema<object>[]>(
  ...schemas: S
): Schema<TypeOf<S[number]>> {
  return { json: { anyOf: schemas.map(({ json }) => json) } };
}
