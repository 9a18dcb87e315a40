import { elementsOf, own, ownString } from './json.js';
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

/**
 * Returns the message of an MCP tool's error, which comes back as a result instead of being thrown.
 * Without MCP's list of `content`, an `isError` is just a tool's own data.
 */
export function findMcpError(result: unknown): string | undefined {
  const content = own(result, 'content');
  if (own(result, 'isError') !== true || !Array.isArray(content)) return undefined;
  const texts = elementsOf(content).flatMap((part) => ownString(part, 'text') ?? []);
  return texts.join('\n') || 'the tool reported an error';
}
