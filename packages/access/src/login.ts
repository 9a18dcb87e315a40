import type { IncomingMessage } from 'node:http';

import type { RequestInfo } from '@aepkit/binding';
import { reportFailure } from '@aepkit/binding/internal';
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
import { isReservedName, type Principal, type Scope } from './principal.js';
import { checkHostAndOrigin, findAllowedOrigin, headerOf, isHttps } from './request-rules.js';
import { isUserName, toPrincipal, type User } from './user.js';

type MaybeUser = User | null | undefined | false;

/**
 * Your app's own login. It's called for each POST, stream and WebSocket, unless that comes from a
 * page on another origin. Return the user, or nothing to refuse the caller with a 401. If it
 * throws, takes over 10 seconds or returns something invalid, the caller gets a 503 and retries.
 *
 * @param request the URL and all headers, without the body
 * @param incoming Node's own request, for libraries such as express-session. It's undefined on
 * other runtimes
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
  /** The last logout before each caller's login began. */
  readonly #beganAfter = new WeakMap<Principal, number>();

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
    const principal = await this.#logIn(request, options);
    if (principal === undefined || hasExpired(principal)) {
      throw new AccessError('not-logged-in', 'you are not logged in, or your login has expired');
    }
    if (isReservedName(principal.name)) {
      throw new AccessError('reserved-name', "this user's name is reserved", principal.name);
    }
    this.#beganAfter.set(principal, beganAfter);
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

  /** Returns whether a caller's login has expired or was logged out. Pass this to a hub. */
  isRevoked(principal: Principal): boolean {
    const beganAfter = this.#beganAfter.get(principal);
    if (beganAfter === undefined) return false;
    const logout = this.#logouts.get(principal.name) ?? this.#forgottenLogout;
    return logout > beganAfter || hasExpired(principal);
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

  async #logIn(info: RequestInfo, options: AdmitOptions): Promise<Principal | undefined> {
    const incoming = info.incoming as IncomingMessage | undefined;
    const ask = async () => ({
      user: await this.#login(toRequest(info, options), incoming),
    });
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

/** Builds the same bodiless request for every binding and runtime. */
function toRequest(info: RequestInfo, { queryToken }: AdmitOptions): Request {
  const { url: target, method, headers } = info.request ?? readNodeRequest(info);
  const origin = `${isHttps(info) ? 'https' : 'http'}://${headerOf(info, 'host') ?? ''}`;
  const { pathname, search } = new URL(target, origin);
  const url = new URL(origin + pathname + search);
  // Only streams and sockets may have a token in the URL (AEP-0003 §8.1).
  if (queryToken !== true && url.searchParams.has('access_token')) {
    url.searchParams.delete('access_token');
  }
  return new Request(url, { method, headers });
}

function readNodeRequest(info: RequestInfo): Pick<Request, 'url' | 'method' | 'headers'> {
  const {
    method = 'GET',
    url = '/',
    // Express strips the path that a handler is mounted at from `url`.
    originalUrl = url,
    // A transport that isn't HTTP, such as MQTT, has only its token.
    headers: fields = { authorization: headerOf(info, 'authorization') },
  } = (info.incoming ?? {}) as Partial<IncomingMessage & { originalUrl: string }>;
  const headers = new Headers();
  for (const [name, value] of Object.entries({ ...fields, host: headerOf(info, 'host') })) {
    // `Headers` rejects the pseudo-headers of HTTP/2.
    if (value !== undefined && !name.startsWith(':')) headers.set(name, String(value));
  }
  return { url: originalUrl, method, headers };
}
