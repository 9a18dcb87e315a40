/** Base class of our errors. Programs compare `code`, never the message. */
export class CodedError<Code extends string> extends Error {
  readonly code: Code;

  constructor(code: Code, message: string, options?: ErrorOptions) {
    // `{ cause: undefined }` would create a property that shows up in logs.
    super(message, options?.cause === undefined ? undefined : options);
    this.code = code;
  }
}

/**
 * Whether a value is an error with this name and an HTTP status. Our error classes use this for
 * `instanceof`. An app may have two copies of a package, and so two different classes for the same
 * error.
 */
export function isStatusError(value: unknown, name: string): boolean {
  return (
    value instanceof Error &&
    value.name === name &&
    'status' in value &&
    typeof value.status === 'number'
  );
}
