// Keeps the server's errors from an app's users. A message can hold a query, a host or a password,
// and even an error's name tells them which libraries to attack.
import { errorMessage, ignoreErrors, isPlainObject } from '@aepkit/utils';

/** Returns what an app's users may read about an error, if anything. */
export type DescribeError = (error: unknown) => string | undefined;

/** The SDK tells a browser the same. */
const HIDDEN = 'An error occurred.';
/** These only say that something was stopped or took too long. */
const KEPT_NAMES: readonly unknown[] = ['AbortError', 'TimeoutError'];

/** Returns the error to report in place of the real one, and passes a hidden message to `warn`. */
export function maskError(
  error: unknown,
  describe: DescribeError,
  warn: (message: string, name: string | undefined) => void,
): Error {
  const name = ignoreErrors(() => (error as Error).name);
  const description = ignoreErrors(() => describe(error));
  const isDescribed = typeof description === 'string';
  if (!isDescribed) warn(ignoreErrors(() => toText(error)) ?? '', name);
  const masked = new Error(isDescribed ? description : HIDDEN);
  return KEPT_NAMES.includes(name) ? Object.assign(masked, { name }) : masked;
}

/** A provider's stream can fail with a plain object, and `fetch` has its reason in `cause`. */
function toText(error: unknown): string {
  if (isPlainObject(error)) return JSON.stringify(error);
  const cause = error instanceof Error ? error.cause : undefined;
  return errorMessage(error) + (cause instanceof Error ? ` (${cause.message})` : '');
}
