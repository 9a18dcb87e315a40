import {
  Access,
  type AdmitOptions,
  parseTokenFile,
  type Principal,
  type ProvedPeer,
  type RequestInfo,
  type Scope,
  singleToken,
  type TokenEntry,
} from '@aepkit/access';
import { ConfigError, type EndpointValues, type Resolved, type Settings } from '@aepkit/config';
import { errorCode, readPrivateFile } from '@aepkit/utils/files';

import { EndpointError, errorMessage } from './errors.js';
import { httpError } from './http-statuses.js';
import { RateLimits, type Watermarks } from './limits.js';
import type { Owner } from './owner.js';

const ADMITTED = Symbol('admitted');
const NEEDED = Symbol('needed');

/**
 * A request of Node remembers how it was admitted. A WeakMap would slow down every garbage
 * collection.
 */
interface Incoming {
  [ADMITTED]?: Principal;
  [NEEDED]?: Scope;
}

/** Returns who has made a request and which scope it needed, as far as it got. */
export function admissionOf(incoming: object): {
  principal: Principal | undefined;
  scope: Scope | undefined;
} {
  const { [ADMITTED]: principal, [NEEDED]: scope } = incoming as Incoming;
  return { principal, scope };
}

/**
 * The access rules of an endpoint. All routes and bindings use this class, so rate limits and
 * revocation need no code there.
 */
export class EndpointAccess extends Access {
  readonly rates: RateLimits;
  /** Watches disk and memory. Its `problem` says why the endpoint accepts no Events now. */
  readonly #watermarks: Watermarks;

  /**
   * @throws AccessConfigError
   */
  constructor(
    values: EndpointValues,
    { tokens, areLost }: { readonly tokens: readonly TokenEntry[]; readonly areLost: boolean },
    owner: Owner | undefined,
    watermarks: Watermarks,
  ) {
    super({
      host: values.host,
      // Error messages name the port, but 0 only asks for a free one.
      ...(values.port === 0 ? {} : { port: values.port }),
      tokens,
      ownerToken: owner?.token,
      limitedOwnerToken: owner?.limitedToken,
      // Without tokens, local callers may emit and read by default. With tokens they may do
      // neither, so `off` has nothing to take away.
      ...(values['local-read'] === 'off' && tokens.length === 0 ? { anonymous: ['emit'] } : {}),
      ...(areLost ? { anonymous: [] } : {}),
      anonymousCeiling: values['local-read'] === 'full' ? 'full' : 'metadata',
      tls: values['tls-cert'] !== undefined,
      tlsTerminatedByProxy: values['tls-proxy'],
      publicUrls: values['public-url'],
      allowedOrigins: values['allowed-origin'],
      queryTokens: values['query-tokens'],
      publicDiscovery: !values['private-discovery'],
    });
    this.#watermarks = watermarks;
    this.rates = new RateLimits(
      (tokenId) => this.findPrincipal(tokenId)?.rate ?? values['rate-limit'],
    );
  }

  /** Also throws RouteError `rate-limited`. */
  override authenticate(request: RequestInfo, options?: AdmitOptions): Principal {
    const principal = super.authenticate(request, options);
    this.rates.countRequest(principal);
    if (request.incoming !== undefined) {
      (request.incoming as Incoming)[ADMITTED] = principal;
    }
    return principal;
  }

  /**
   * Also throws RouteError `overloaded`. The hub would reject the Events as well, but only after
   * they have taken memory.
   */
  override admit(request: RequestInfo, scope: Scope, options?: AdmitOptions): Principal {
    if (request.incoming !== undefined) (request.incoming as Incoming)[NEEDED] = scope;
    const principal = super.admit(request, scope, options);
    this.#checkRoom(scope);
    return principal;
  }

  /** Also throws RouteError `rate-limited` and `overloaded`, as `admit` does. */
  override admitPeer(peer: ProvedPeer, scope: Scope): Principal {
    const principal = super.admitPeer(peer, scope);
    this.rates.countRequest(principal);
    this.#checkRoom(scope);
    return principal;
  }

  /**
   * Returns whether the caller of an open request no longer has the rights with which it was
   * admitted.
   */
  isRequestRevoked(incoming: object): boolean {
    const principal = (incoming as Incoming)[ADMITTED];
    return principal !== undefined && this.isRevoked(principal);
  }

  #checkRoom(scope: Scope): void {
    const { problem } = this.#watermarks;
    if (scope === 'emit' && problem !== undefined) {
      throw httpError('overloaded', problem, { 'retry-after': '1' });
    }
  }
}

/**
 * Returns the tokens in the text of a token file, and that of the setting `token`. @throws
 * AccessConfigError
 */
export function parseTokens(text: string, token: string | undefined): readonly TokenEntry[] {
  return [...parseTokenFile(text), ...(token === undefined ? [] : [singleToken(token)])];
}

/**
 * Rejects a token that the settings file has in plain text. It may control, and agents can read
 * that file.
 *
 * @throws ConfigError `invalid-value`
 */
export function checkTokenSetting({ values, origins }: Resolved<Settings>): void {
  const { token } = values;
  if (origins.token !== 'file' || typeof token !== 'string' || token.startsWith('sha256:')) return;
  throw new ConfigError(
    'invalid-value',
    'token',
    'file',
    'token in the settings file must be sha256: and the hash of the token, because agents can read that file. Or remove it, and run: aep access create-token',
  );
}

/** Reads a file of tokens. @throws EndpointError `token-file-unusable`. */
export async function readTokenFile(
  file: string | undefined,
  { mayBeMissing = false }: { mayBeMissing?: boolean } = {},
): Promise<string> {
  try {
    return file === undefined ? '' : await readPrivateFile(file);
  } catch (error) {
    if (mayBeMissing && ['ENOENT', 'ENOTDIR'].includes(errorCode(error) ?? '')) return '';
    throw new EndpointError(
      'token-file-unusable',
      `cannot use the token file: ${errorMessage(error)}`,
      {
        cause: error,
      },
    );
  }
}
