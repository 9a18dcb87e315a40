import { type Capture, CAPTURES } from '@aepkit/envelope';
import { isCapture, isExplicitPrefix } from '@aepkit/envelope/internal';
import { defined, isInstance } from '@aepkit/utils';

import { isGrantablePrefix } from './granted-prefix.js';
import { type Principal, SCOPES } from './principal.js';
import { isScopeList } from './tokens.js';

/** What a login returns. An unknown member is an error, since it could be a misspelled limit. */
export interface User {
  /**
   * A stable id, such as a UUID, an email address or a number. The user's Events and commands are
   * stored under it. It has up to 256 characters and no slash, or one user's sessions could fall
   * under another's prefix. `owner`, `anonymous`, `unknown`, `anonymous@…` and `local:…` are
   * reserved.
   */
  readonly name: string | number;
  /** `observe` reads Events, `control` sends commands such as answers, and `emit` sends Events. */
  readonly scopes: readonly ('emit' | 'observe' | 'control')[];
  /**
   * The sessions that the scopes apply to, as up to 1,000 prefixes of up to 512 characters. `kim`
   * covers `kim` and `kim/chat-1`, but not `kimberly`, and an empty list covers nothing. Only
   * `'all'` includes Events without a session.
   *
   * Any other session is refused in the same way, whether or not it exists.
   */
  readonly sessions: 'all' | readonly (string | number)[];
  /**
   * The highest capture level that the user can read.
   * @defaultValue Events as they are stored
   */
  readonly ceiling?: Capture | undefined;
  /**
   * When the user's streams and sockets end, so that their clients have to log in again.
   * @defaultValue when `login`, which is then asked every minute, no longer admits them
   */
  readonly expires?: Date | undefined;
}

const MAX_PREFIXES = 1000;
/** A database can't store a NUL or half a surrogate pair. */
const NAME = /^[^/\p{Cc}\p{Cs}]{1,256}$/u;

/** Returns whether a value can be a user's name, unless it's reserved. */
export const isUserName = (name: unknown): boolean =>
  typeof name === 'string' ? NAME.test(name) : Number.isSafeInteger(name);

/** With an empty id, `${org}/${id}` would grant the whole organization. */
const isPrefix = (prefix: unknown): boolean =>
  typeof prefix === 'string'
    ? isGrantablePrefix(prefix) && !isExplicitPrefix(prefix)
    : Number.isSafeInteger(prefix);

const MEMBERS: Record<keyof User, readonly [(value: unknown) => boolean, expected: string]> = {
  name: [
    isUserName,
    'a whole number, or 1 to 256 characters without a slash. Pass other ids through encodeURIComponent',
  ],
  scopes: [(value) => isScopeList(value, SCOPES), `a list with any of ${SCOPES.join(', ')}`],
  sessions: [
    (value) =>
      value === 'all' ||
      (Array.isArray(value) && value.length <= MAX_PREFIXES && Array.from(value).every(isPrefix)),
    `'all', or a list of up to ${MAX_PREFIXES} prefixes that aren't empty, and neither start nor end with a slash`,
  ],
  ceiling: [(value) => value === undefined || isCapture(value), `one of ${CAPTURES.join(', ')}`],
  expires: [
    (value) => value === undefined || (isInstance(value, Date) && !Number.isNaN(value.getTime())),
    'a valid Date',
  ],
};

/**
 * Validates what a login has returned, and copies it.
 *
 * @throws TypeError that names the member, but not its value
 */
export function toPrincipal(user: User): Principal {
  const names = Object.keys(MEMBERS) as (keyof User)[];
  for (const name of names) {
    const [isValid, expected] = MEMBERS[name];
    if (!isValid(user[name])) throw new TypeError(`login must return ${name} as ${expected}`);
  }
  const unknown = Object.keys(user).find((name) => !Object.hasOwn(MEMBERS, name));
  if (unknown !== undefined) {
    throw new TypeError(`login returned ${unknown}, which is not one of ${names.join(', ')}`);
  }

  const { name, scopes, sessions, ceiling, expires } = user;
  return defined({
    name: String(name),
    scopes: new Set(scopes),
    authenticated: true,
    ceiling,
    only: sessions === 'all' ? undefined : { sessionPrefixes: sessions.map(String) },
    loginExpiresAt: expires?.getTime() ?? Infinity,
  });
}
