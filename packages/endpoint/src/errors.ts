import { CodedError, errorMessage, isInstance, ownString } from '@aepkit/utils';

/**
 * Why an endpoint failed to start.
 *
 * - `config-unreadable`: a setting's value is unusable, or names a file that can't be read.
 * - `token-file-unusable`: a token file is unreadable, or readable by other users.
 * - `tls-unusable`: the certificate or key is missing or unreadable, or they don't match.
 * - `data-unusable`: the data folder can't be created or opened, perhaps because another collector
 *   is using it, or a newer version wrote it.
 * - `address-unusable`: the server can't listen, usually because the port is in use.
 * - `owner-token-unusable`: the owner token file can't be written.
 * - `plugin-unusable`: a plugin is missing, malformed or conflicts with another.
 * - `plugin-failed`: a plugin threw or timed out.
 * - `upstream-unusable`: an upstream's URL or token is unusable.
 *
 * A setting of the wrong type or range is a `ConfigError` instead, and an address that needs a
 * token or TLS is an `AccessConfigError`.
 */
export type EndpointErrorCode =
  | 'config-unreadable'
  | 'token-file-unusable'
  | 'tls-unusable'
  | 'data-unusable'
  | 'address-unusable'
  | 'owner-token-unusable'
  | 'plugin-unusable'
  | 'plugin-failed'
  | 'upstream-unusable';

/** An endpoint could not start. The message suggests a fix. */
export class EndpointError extends CodedError<EndpointErrorCode> {
  override readonly name = 'EndpointError';
}

/**
 * Runs `step`, and wraps any failure in an EndpointError with the message `problem: reason`.
 *
 * @param describe supplies the reason, in place of the error's message
 */
export function wrapErrors<T>(
  code: EndpointErrorCode,
  problem: string,
  step: () => T,
  describe: (error: Error) => string = errorMessage,
): T {
  const fail = (error: unknown): never => {
    throw error instanceof EndpointError
      ? error
      : new EndpointError(code, `${problem}: ${describe(error as Error)}`, { cause: error });
  };
  try {
    const result = step();
    return isInstance(result, Promise) ? (result.catch(fail) as T) : result;
  } catch (error) {
    return fail(error);
  }
}

/**
 * Describes a store error to anonymous callers, using only its `advice`, because its message can
 * name files and hosts.
 */
export function describeStoreError(summary: string, error: unknown): string {
  const advice = ownString(error, 'advice');
  return advice === undefined ? `${summary}. Check the disk and the log` : `${summary}: ${advice}`;
}
