// A page trades the code in its address for a browser key, and signs in with that key. The owner
// lists and removes browser keys.
import {
  type Access,
  isLoopbackHost,
  OWNER,
  type Principal,
  proofNeeded,
  type Scope,
  SCOPES,
} from '@aepkit/access';
import { localUrl } from '@aepkit/access/owner-token';
import { type BrowserKeyInfo, ROUTES } from '@aepkit/api';
import type { AddRoute } from '@aepkit/api/server';
import { wrapErrors } from '@aepkit/endpoint';
import { definePlugin } from '@aepkit/plugin';
import { API } from '@aepkit/plugin-api';
import { DATA_FOLDER } from '@aepkit/storage';
import { browserKeyFile } from '@aepkit/storage/data-folder';
import { RouteError } from '@aepkit/utils/http';
import type { Context } from 'hono';

import { type BrowserKey, BrowserKeys } from './browser-keys.js';

/** Begins the names of callers with a browser key. No configured token can have such a name. */
const BROWSER = 'browser:';
const MAX_NAME_CHARS = 100;

/** Lets browsers sign in, with the routes under `/api/browser-keys`. */
export const browserKeysPlugin = definePlugin({
  name: 'browser-keys',
  needs: { api: API, data: DATA_FOLDER },
  async check({ data }) {
    if (data !== undefined) await loadBrowserKeys(data);
  },
  async setup({ access, log }, { 'public-url': publicUrls }, { api, data }) {
    const browserKeys = await loadBrowserKeys(data);
    const origins = new PageOrigins(publicUrls);

    access.addTokens((token) => {
      const browserKey = browserKeys.find(token);
      return browserKey && toPrincipal(browserKey, access);
    });

    codeRoute(api, browserKeys, publicUrls[0] ?? null);
    signInRoutes(api, browserKeys, origins);
    // These routes come last. A path takes requests of all methods, so `{id}` would otherwise catch
    // the POSTs to `codes` and `nonces`.
    ownerRoutes(api, browserKeys);

    return {
      start: (url) => origins.start(url),
      // Called if a browser has a service worker that another program left at our origin. The
      // worker could use the key of that browser, so we remove all browser keys.
      async foreignWorker() {
        const removed = await browserKeys.remove();
        if (removed === 0) return;
        log.warn(
          { browsers: removed },
          'another program has used the address of the page while this collector was not running, so browsers need a new address: aep console',
        );
      },
    };
  },
});

function loadBrowserKeys(data: string): Promise<BrowserKeys> {
  const load = () => BrowserKeys.load(browserKeyFile(data));
  return wrapErrors('data-unusable', `cannot use the data folder ${data}`, load);
}

/** The origins at which this collector serves its page. */
class PageOrigins {
  readonly #addresses: string[];
  #isStarted = false;

  constructor(publicUrls: readonly string[]) {
    this.#addresses = [...publicUrls];
  }

  /** Adds the address at which the collector listens. */
  start(url: string): void {
    this.#addresses.push(localUrl(url));
    this.#isStarted = true;
  }

  /**
   * Returns the origin of a request, which must be one of these. Otherwise a program at another
   * address could pass on what a browser signs there.
   */
  check(c: Context): string {
    if (!this.#isStarted) {
      throw new RouteError(503, 'unavailable', 'the collector is starting. Try again in a moment');
    }

    const origin = c.req.header('origin') ?? '';
    if (this.#addresses.some((url) => new URL(url).origin === origin)) return origin;
    throw new RouteError(
      403,
      'wrong-address',
      `open the page at ${this.#addresses.join(' or ')}, or add its address to public-url`,
    );
  }
}

function codeRoute(api: AddRoute, browserKeys: BrowserKeys, publicUrl: string | null): void {
  api(
    ROUTES['POST /api/browser-keys/codes'],
    (_input, caller) => {
      if (caller.needsProof === true) throw proofNeeded();
      // A browser may not create codes. Otherwise it could get a second browser key, and keep its
      // rights after the owner has removed the first.
      if (!caller.authenticated || caller.name.startsWith(BROWSER)) {
        throw new RouteError(
          403,
          'key-needed',
          'only the owner, or a caller with a token, can let browsers in',
        );
      }

      // Null stands for the owner. Away from this machine, the owner token has neither the scope
      // `owner` nor a `tokenId`.
      const tokenId = caller.scopes.has('owner') ? null : caller.tokenId;
      if (tokenId === undefined) {
        throw new RouteError(
          403,
          'key-needed',
          'at this address a browser needs a token. Create one with: aep token create',
        );
      }

      const { code, expiresAt } = browserKeys.createCode(tokenId);
      // Another program on this port may have left its own page in the cache of the browser. `new`
      // makes an address that is not in that cache.
      return { path: `/?new=${Date.now().toString(36)}#code=${code}`, expiresAt, publicUrl };
    },
    { obeysSenders: true },
  );
}

function signInRoutes(api: AddRoute, browserKeys: BrowserKeys, origins: PageOrigins): void {
  api(ROUTES['POST /api/browser-keys'], async ({ body }, _caller, c) => {
    const origin = origins.check(c);
    const name = body.name.slice(0, MAX_NAME_CHARS);
    const added = await browserKeys.add(body.code, { name, origin, publicKey: body.publicKey });
    if (added !== undefined) return { id: added.id };

    throw new RouteError(
      403,
      'invalid-code',
      'this address was used before or has expired. Get a new one with: aep console',
    );
  });

  api(ROUTES['POST /api/browser-keys/nonces'], () => ({ nonce: browserKeys.createNonce() }));

  api(ROUTES['POST /api/browser-keys/{id}/tokens'], async ({ id, body }, _caller, c) => {
    const origin = origins.check(c);
    const { nonce, signature } = body;
    const token = await browserKeys.signIn({ id, nonce, origin, signature });
    if (token !== undefined) return { token };

    // The two errors differ because a browser deletes its key after `unknown-key`. It must keep the
    // key if only the nonce has expired, as after a restart.
    if (browserKeys.list().some((known) => known.id === id)) {
      throw new RouteError(
        403,
        'invalid-signature',
        'the nonce has expired, or the signature is wrong. Sign a new nonce',
      );
    }
    throw new RouteError(
      403,
      'unknown-key',
      'the collector does not know this key. Get a new address with: aep console',
    );
  });
}

function ownerRoutes(api: AddRoute, browserKeys: BrowserKeys): void {
  api(ROUTES['GET /api/browser-keys'], () => ({
    browserKeys: browserKeys.list().map(viewBrowserKey),
  }));

  api(ROUTES['DELETE /api/browser-keys/{id}'], async ({ id }) => {
    const removed = await browserKeys.remove([id]);
    if (removed > 0) return {};
    throw new RouteError(404, 'unknown-key', 'no browser has this key. aep keys lists them');
  });
}

/** `token` is the id of a token, not its secret. */
function viewBrowserKey(browserKey: BrowserKey): BrowserKeyInfo {
  const { id, name, origin, token, createdAt, usedAt } = browserKey;
  return { id, name, origin, token, createdAt, usedAt };
}

/**
 * Returns what a browser may do: what the owner may, or the token that let it in. Undefined if that
 * token was removed.
 */
function toPrincipal({ id, token, origin }: BrowserKey, access: Access): Principal | undefined {
  const name = `${BROWSER}${id}`;
  if (token !== null) {
    const rights = access.findPrincipal(token);
    return rights && { ...rights, name, sender: rights.name };
  }

  // Behind a proxy that does not reveal itself, a phone seems to be on this machine. So the scope
  // `owner` depends on the origin at which the browser key was made.
  const scopes = new Set<Scope>(SCOPES);
  if (isLoopbackHost(new URL(origin).hostname)) scopes.add('owner');
  return { name, sender: OWNER, scopes, authenticated: true };
}
