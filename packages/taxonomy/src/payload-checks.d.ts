// Types for `#payload-checks`, which scripts/checks.mjs generates with ajv at build time.

interface Failure<Keyword, Params> {
  readonly keyword: Keyword;
  readonly params: Params;
  /** JSON Pointer to the value in the payload. */
  readonly instancePath: string;
}

/** An ajv error for one of the keywords that the payload schemas use. */
export type SchemaError =
  | Failure<'required', { readonly missingProperty: string }>
  | Failure<'type', { readonly type: string | readonly string[] }>
  | Failure<'enum', { readonly allowedValues: readonly string[] }>
  | Failure<'minimum' | 'maximum', { readonly comparison: string; readonly limit: number }>
  | Failure<'format', { readonly format: string }>
  | Failure<'if', object>;

/** Validates a payload, skipping the rest of each list after `maxErrors` errors. */
interface PayloadCheck {
  (this: { readonly maxErrors: number }, data: unknown): boolean;
  /** The errors from the last failed call. */
  readonly errors: readonly SchemaError[];
}

/** Checks by type. Types without members of their own accept any object, and have no check. */
export const payloadChecks: ReadonlyMap<string, PayloadCheck>;
