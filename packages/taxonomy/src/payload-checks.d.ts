// Types of `#payload-checks`. The build writes that module with ajv: see scripts/checks.mjs.

interface Failure<Keyword, Params> {
  readonly keyword: Keyword;
  readonly params: Params;
  /** JSON Pointer to the value in the payload. */
  readonly instancePath: string;
}

/** An error of ajv, for one of the keywords that the payload schemas use. */
export type SchemaError =
  | Failure<'required', { readonly missingProperty: string }>
  | Failure<'type', { readonly type: string | readonly string[] }>
  | Failure<'enum', { readonly allowedValues: readonly string[] }>
  | Failure<'minimum' | 'maximum', { readonly comparison: string; readonly limit: number }>
  | Failure<'format', { readonly format: string }>
  | Failure<'if', object>;

/** Returns whether a payload is valid. It skips the rest of each list after `maxErrors` errors. */
interface PayloadCheck {
  (this: { readonly maxErrors: number }, data: unknown): boolean;
  /** Errors of the last call that returned false. */
  readonly errors: readonly SchemaError[];
}

/** Checks by type. Types without members of their own accept any object, and have no check. */
export const payloadChecks: ReadonlyMap<string, PayloadCheck>;
