import { CodedError } from '@aepkit/utils';

/**
 * Why an endpoint did not start.
 *
 * - `config-unreadable`: the program cannot use the value of a setting, or the setting names a file
 *   that cannot be read.
 * - `token-file-unusable`: a file of tokens cannot be read, or other users can read it.
 * - `tls-unusable`: certificate or key are missing, unreadable, or do not belong together.
 * - `data-unusable`: the data folder cannot be created or opened, for example because another
 *   collector uses it.
 * - `address-unusable`: the server cannot listen at its address, most often because the port is in
 *   use.
 * - `owner-token-unusable`: the file for the owner's token cannot be written.
 * - `upstream-unusable`: the URL of an upstream or its token cannot be used.
 *
 * A setting of the wrong type or range is a `ConfigError`. An address that needs a token or TLS is
 * an `AccessConfigError`.
 */
export type EndpointErrorCode =
  | 'config-unreadable'
  | 'token-file-unusable'
  | 'tls-unusable'
  | 'data-unusable'
  | 'address-unusable'
  | 'owner-token-unusable'
  | 'upstream-unusable';

/** An endpoint could not start. The message says what helps. */
export class EndpointError extends CodedError<EndpointErrorCode> {
  override readonly name = 'EndpointError';
}

/**
 * Returns the result of a step. If the step throws or rejects, its error becomes an EndpointError
 * with the message `problem: reason`.
 *
 * @param reasonOf returns the reason for people. Default: the message of the error
 */
export function explained<T>(
  code: EndpointErrorCode,
  problem: string,
  step: () => T,
  reasonOf: (error: Error) => string = reason,
): T {
  const fail = (error: unknown): never => {
    throw error instanceof EndpointError
      ? error
      : new EndpointError(code, `${problem}: ${reasonOf(error as Error)}`, { cause: error });
  };
  try {
    const result = step();
    return result instanceof Promise ? (result.catch(fail) as T) : result;
  } catch (error) {
    return fail(error);
  }
}

/** Returns the message of an error. */
export function reason(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
