/**
 * Why an endpoint did not start.
 *
 * - `config-unreadable`: a setting is invalid, or names a file that cannot be read.
 * - `token-file-unusable`: a file of tokens cannot be read, or other users can read it.
 * - `tls-unusable`: certificate or key are missing, unreadable, or do not belong together.
 * - `data-unusable`: the data folder cannot be created or opened, for example because another collector uses it.
 * - `address-unusable`: the server cannot listen there, most often because the port is in use.
 * - `owner-token-unusable`: the file for the owner's token cannot be written.
 * - `upstream-unusable`: the URL of an upstream or its token cannot be used.
 *
 * An invalid setting is a `ConfigError`, an address that needs a token or TLS an `AccessConfigError`.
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
export class EndpointError extends Error {
  override readonly name = 'EndpointError';
  readonly code: EndpointErrorCode;

  constructor(code: EndpointErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** Runs a step of the start. If it fails, rejects with an EndpointError that has this code, and the problem before the reason. */
export async function explained<T>(code: EndpointErrorCode, problem: string, step: () => T | Promise<T>): Promise<T> {
  try {
    return await step();
  } catch (error) {
    throw new EndpointError(code, `${problem}: ${reason(error)}`, { cause: error });
  }
}

/** Returns the message of an error. */
export function reason(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
