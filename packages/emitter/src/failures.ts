// What an Event says about the program's errors. An app's users must not read them: a message can
// hold a query, a host or a password, and even a name tells them which libraries to attack.
import type { ErrorInfo } from '@aepkit/taxonomy';
import { DESCRIBED, HIDDEN_MESSAGE, hideErrorName } from '@aepkit/taxonomy/internal';
import {
  defined,
  ignoreErrors,
  isInstance,
  isNonEmptyString,
  isObject,
  notify,
  own,
  sanitizeLine,
} from '@aepkit/utils';

import { MAX_TEXT_LENGTH } from './draft.js';
import type { DescribeError } from './run-types.js';

export const describeNothing: DescribeError = () => undefined;

const MAX_WARNING_LENGTH = 2000;

/** What an Event says about an error. */
export interface Failure {
  readonly error: ErrorInfo;
  readonly extensions?: typeof FOR_USERS | undefined;
}

/** Lets a server with `login` show an Event's error to its users. */
export const FOR_USERS: Readonly<Record<string, true>> = { [DESCRIBED]: true };

/** Anything can be thrown, including values that throw again when they're read. */
export function toErrorInfo(error: unknown): ErrorInfo {
  const read = (name: string): string | undefined => {
    const value = ignoreErrors(() => (error as Record<string, unknown>)[name]);
    return typeof value === 'string' ? value : undefined;
  };
  // The type stays visible at `metadata`, so it must be the name of a class, and not free text.
  const type = /^[\w$.]{1,100}$/.exec(read('name') ?? '')?.[0];
  const text = (): string => (isObject(error) ? JSON.stringify(error) : String(error));
  const message = read('message') ?? ignoreErrors(text);
  return defined({ type, message: message?.slice(0, MAX_TEXT_LENGTH) });
}

/** Returns what to report in place of an error, and whether that hides its message. */
export function maskError(
  error: unknown,
  describe: DescribeError,
): Failure & { readonly isHidden: boolean } {
  const { type, message = '' } = toErrorInfo(error);
  const description = notify(describe, error);
  const isDescribed = typeof description === 'string';
  return {
    error: {
      type: hideErrorName(type),
      message: isDescribed ? description.slice(0, MAX_TEXT_LENGTH) : HIDDEN_MESSAGE,
    },
    extensions: isDescribed ? FOR_USERS : undefined,
    isHidden: !isDescribed || message === '' || !description.includes(message),
  };
}

/** Wraps a hidden error for the developer. */
export function toWarning(heading: string, error: unknown): Error {
  // `fetch` has its reason in `cause`.
  const cause = ignoreErrors(() => (error as Error).cause);
  const reason = isInstance(cause, Error) ? ` (${toText(cause)})` : '';
  const text = `${heading}: ${toText(error)}${reason}`;
  // It may quote a customer's text, which must not forge lines in the server's log.
  return new Error(sanitizeLine(text, MAX_WARNING_LENGTH), { cause: error });
}

/** If all of a host's addresses refuse a connection, Node's error has a code but no message. */
function toText(error: unknown): string {
  const { type, message } = toErrorInfo(error);
  return [message, ignoreErrors(() => own(error, 'code')), type].find(isNonEmptyString) ?? '';
}
