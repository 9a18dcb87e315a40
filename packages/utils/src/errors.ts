import { isInstance } from './realms.js';

/** The base class for aepkit's errors. Match on `code`, never on the message. */
export class CodedError<Code extends string> extends Error {
  readonly code: Code;

  constructor(code: Code, message: string, options?: ErrorOptions) {
    // `{ cause: undefined }` would create a property that shows up in logs.
    super(message, options?.cause === undefined ? undefined : options);
    this.code = code;
  }
}

/**
 * Whether a value is an error with this name and an HTTP status. Our error classes use it to make
 * `instanceof` work even if an app has two copies of a package.
 */
export function isStatusError(value: unknown, name: string): boolean {
  return (
    isInstance(value, Error) &&
    value.name === name &&
    'status' in value &&
    typeof value.status === 'number'
  );
}

/** Returns the innermost `cause`, which is where `fetch` hides the reason for a failure. */
export function rootCause(error: Error): Error {
  return isInstance(error.cause, Error) ? rootCause(error.cause) : error;
}

/** Returns the message of any thrown value. */
export function errorMessage(error: unknown): string {
  return isInstance(error, Error) ? error.message : String(error);
}
