import type { IncomingMessage } from 'node:http';

import type { RequestInfo } from '@aepkit/binding';
import { reportFailure } from '@aepkit/binding/internal';
import { CAPTURES } from '@aepkit/envelope';
import {
  backgroundTimers,
  BoundedMap,
  checkOptionNames,
  type OptionNames,
  within,
} from '@aepkit/utils';

import type { AdmitOptions } from './access.js';
import {
  ACCESS_OPTIONS,
  type AccessOptions,
  checkOptions,
  resolveAccess,
  type ResolvedAccess,
} from './access-options.js';
import { AccessConfigError, AccessError } from './errors.js';
import { copyLoginArguments, type LoginArguments, toLoginArguments } from './login-request.js';
import { hasRightsOf, isReservedName, type Principal, type Scope } from './principal.js';
import { checkHostAndOrigin, findAllowedOrigin } from './request-rules.js';
import { isUserName, toPrincipal, type User } from './user.js';

type MaybeUser = User | null | undefined | false;

/**
 * Your app's own login. It's called for each POST, stream and WebSocket, unless that comes from a
 * page on another origin. Return the user, or nothing to refuse the caller with a 401. If it
 * throws, takes over 10 seconds or returns something invalid, the caller gets a 503 and retries.
 *
 * Unless it returns `expires`, it's called again every minute while a connection is open, and the
 * connection ends if the user is gone or has lost a right. If those calls keep failing, it ends
 * after five to ten minutes.
 *
 * @param request the URL and all headers, without the body
 * @param incoming Node's own request, for libraries such as express-session. It's undefined on
 * other runtimes. Later calls get a copy, without what middleware has added
 */
export type Login = (
  request: Request,
  incoming: IncomingMessage | undefined,
) => MaybeUser | Promise<MaybeUser>;

type SharedOption = 'host' | 'tls' | 'tlsTerminatedByProxy' | 'publicUrls' | 'allowedOrigins';

/** Any other option is an error, including those for tokens. */
export interface LoginAccessOptions extends Pick<AccessOptions, SharedOption> {
  readonly login: Login;
  /**
   * Called when `login` fails, at most once a second, since anyone might be able to make it fail.
   * @defaultValue `console.error`
   */
  readonly onError?: ((error: unknown) => void) | undefined;
}

const OPTIONS: OptionNames<LoginAccessOptions> = {
  login: true,
  onError: true,
  host: true,
  tls: true,
  tlsTerminatedByProxy: true,
  publicUrls: true,
  allowedOrigins: true,
};

const TIMEOUT_MS = 10_000;
const REPORT_INTERVAL_MS = 1000;
const MAX_LOGOUTS = 10_000;
/** These are ranges, since chance spreads out the connections that opened together. */
const RECHECK_MS = { least: 50_000, most: 60_000 };
const MAX_FAILURES = { least: 5, most: 10 };

/** A caller that `login` has admitted. */
interface Admission {
  /** The last logout before its login began. */
  readonly beganAfter: number;
  readonly args: LoginArguments;
  /** By `performance.now`. */
  recheckAt: number;
  /** How often in a row `login` may still fail. At zero, the login has ended. */
  failuresLeft: number;
}

/**
 * Lets your own login decide who gets in, in place of an `Access` with tokens. It serves any host
 * name unless `publicUrls` is set, and refuses pages on other origins unless they're in
 * `allowedOrigins`. The discovery document is public.
 *
 * @throws {@link AccessConfigError} if the options are invalid or unsafe
 * @example
 * ```ts
 * const access = new LoginAccess({ host: '127.0.0.1', login });
 * const hub = createHub({ isRevoked: (principal) => access.isRevoked(principal) });
 * const backend = createBackend({ hub, access });
 * ```
 */
export class LoginAccess {
  readonly #login: Login;
  readonly #onError: LoginAccessOptions['onError'];
  readonly #settings: ResolvedAccess;
  #reportedAt = -Infinity;
  /** Logouts are numbered, and each ends the user's logins that began before it. */
  #lastLogout = 0;
  /** Once a logout is forgotten, it applies to every user, who then merely reconnects. */
  #forgottenLogout = 0;
  readonly #logouts = new BoundedMap<number>(MAX_LOGOUTS, {
    onEvict: (logout) => {
      this.#forgottenLogout = logout;
    },
  });
  readonly #admissions = new WeakMap<Principal, Admission>();

  constructor({ login, onError, ...options }: LoginAccessOptions) {
    const invalid = (message: string) => new AccessConfigError('invalid-option', message);
    if (typeof login !== 'function') throw invalid('login must be a function');
    const other = Object.keys(options).find((name) => !Object.hasOwn(OPTIONS, name));
    if (other !== undefined && Object.hasOwn(ACCESS_OPTIONS, other)) {
      throw invalid(`${other} can't be combined with login, which alone decides who gets in`);
    }
    checkOptionNames('LoginAccess', options, OPTIONS, invalid);
    this.#login = login;
    this.#onError = onError;
    this.#settings = resolveAccess(checkOptions(options), { hasLogin: true });
  }

  /**
   * Checks a request's `Host` and `Origin`, then its login, then the scope, and returns the caller.
   *
   * @throws {@link AccessError} (as a rejection) if access is denied
   */
  async admit(request: RequestInfo, scope: Scope, options?: AdmitOptions): Promise<Principal> {
    const principal = await this.authenticate(request, options);
    if (principal.scopes.has(scope)) return principal;
    const message = `this user has no right to ${scope}`;
    throw new AccessError('insufficient-scope', message, principal.name);
  }

  /** Like {@link LoginAccess.admit}, for a route that needs no scope. */
  async authenticate(request: RequestInfo, options: AdmitOptions = {}): Promise<Principal> {
    this.checkOrigin(request);
    const beganAfter = this.#lastLogout;
    const args = this.#readArguments(request, options);
    const principal = await this.#logIn(args);
    if (principal === undefined || hasExpired(principal)) {
      throw new AccessError('not-logged-in', 'you are not logged in, or your login has expired');
    }
    if (isReservedName(principal.name)) {
      throw new AccessError('reserved-name', "this user's name is reserved", principal.name);
    }
    const hasExpiry = principal.loginExpiresAt !== Infinity;
    this.#admissions.set(principal, {
      beganAfter,
      args,
      recheckAt: hasExpiry ? Infinity : performance.now() + pickBetween(RECHECK_MS),
      failuresLeft: pickBetween(MAX_FAILURES),
    });
    // The answer may predate a logout. Only asking again can tell whether it still holds.
    if (this.isRevoked(principal)) throw loginFailed();
    return principal;
  }

  /** @throws {@link AccessError} always, since a login needs a request */
  admitPeer(): never {
    throw new AccessError('not-logged-in', 'this endpoint accepts neither system users nor keys');
  }

  /**
   * Revokes every login of a user so far, including those in flight. It doesn't keep them from
   * logging in again. Follow it with `Hub.closeRevoked`.
   *
   * @throws TypeError if no user can have this name
   */
  logout(name: User['name']): void {
    if (!isUserName(name)) throw new TypeError('logout needs the name that login has returned');
    this.#lastLogout += 1;
    this.#logouts.set(String(name), this.#lastLogout);
  }

  /**
   * Returns whether a caller's login has ended. When it's time to ask `login` again, this starts
   * that in the background. Pass it to a hub, and call `Hub.closeRevoked` every second or so.
   */
  isRevoked(principal: Principal): boolean {
    const admission = this.#admissions.get(principal);
    if (admission === undefined) return false;
    const logout = this.#logouts.get(principal.name) ?? this.#forgottenLogout;
    const hasEnded = logout > admission.beganAfter || admission.failuresLeft <= 0;
    if (hasEnded || hasExpired(principal)) return true;
    if (performance.now() >= admission.recheckAt) void this.#recheck(principal, admission);
    return false;
  }

  /** @throws {@link AccessError} if the request comes from somewhere that isn't allowed */
  checkOrigin(request: RequestInfo): void {
    checkHostAndOrigin(request, this.#settings);
  }

  /** @throws {@link AccessError} if the request comes from somewhere that isn't allowed */
  checkDiscovery(request: RequestInfo): void {
    this.checkOrigin(request);
  }

  /** Returns the request's `Origin` if it's in `allowedOrigins`. */
  crossOrigin(request: RequestInfo): string | undefined {
    return findAllowedOrigin(request, this.#settings);
  }

  async #recheck(granted: Principal, admission: Admission): Promise<void> {
    admission.recheckAt = performance.now() + pickBetween(RECHECK_MS);
    try {
      const current = await this.#logIn(copyLoginArguments(admission.args));
      admission.failuresLeft = confirms(current, granted) ? pickBetween(MAX_FAILURES) : 0;
    } catch {
      // Nobody could reconnect during an outage, so the connection stays for now.
      admission.failuresLeft -= 1;
    }
  }

  #readArguments(info: RequestInfo, options: AdmitOptions): LoginArguments {
    try {
      return toLoginArguments(info, options);
    } catch (error) {
      this.#report(error);
      throw loginFailed();
    }
  }

  async #logIn(args: LoginArguments): Promise<Principal | undefined> {
    const ask = async () => ({ user: await this.#login(...args) });
    try {
      const answer = await within(backgroundTimers, TIMEOUT_MS, ask());
      if (answer === undefined) throw new Error(`login took more than ${TIMEOUT_MS} ms`);
      return answer.user ? toPrincipal(answer.user) : undefined;
    } catch (error) {
      this.#report(error);
      throw loginFailed();
    }
  }

  #report(error: unknown): void {
    const now = performance.now();
    if (now - this.#reportedAt < REPORT_INTERVAL_MS) return;
    this.#reportedAt = now;
    reportFailure(error, { onError: this.#onError });
  }
}

function loginFailed(): AccessError {
  return new AccessError('login-failed', "the login couldn't be checked. Try again");
}

function hasExpired({ loginExpiresAt = Infinity }: Principal): boolean {
  return Date.now() >= loginExpiresAt;
}

function confirms(current: Principal | undefined, granted: Principal): boolean {
  if (current?.name !== granted.name || hasExpired(current)) return false;
  const rank = ({ ceiling = 'full' }: Principal): number => CAPTURES.indexOf(ceiling);
  return hasRightsOf(current, granted) && rank(current) >= rank(granted);
}

function pickBetween({ least, most }: typeof RECHECK_MS): number {
  return least + Math.random() * (most - least);
}
