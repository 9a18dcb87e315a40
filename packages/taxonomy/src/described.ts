// An app's users only read an error's message if its sender chose it for them.

/** The extension attribute that says so, with the value `true`. */
export const DESCRIBED = 'described';
/** What they read instead. */
export const HIDDEN_MESSAGE = 'An error occurred.';

/** These only say that something was stopped, denied or took too long. */
const KEPT_NAMES: readonly unknown[] = ['AbortError', 'TimeoutError', 'denied'];

/** Even an error's name tells users which libraries to attack. */
export function hideErrorName(name: unknown): string {
  return KEPT_NAMES.includes(name) ? (name as string) : 'Error';
}
