import { type Access, isLoopbackHost, type Principal, type Scope, SCOPES } from '@aepkit/access';
import { localUrl } from '@aepkit/access/owner-token';
import { anyObject, BROWSERS, number, object, string, stringOrNull } from '@aepkit/console/schemas';
import { json, type Lifecycle, RouteError } from '@aepkit/endpoint';
import type { Context } from 'hono';

import type { BrowserKey } from '../browser-keys.js';
import type { CollectorContext } from './api.js';
import { inPath, readStrings, text } from './parameters.js';

/**
 * Begins the names of callers that signed in with the key of a browser. No configured token can
 * have such a name.
 */
const BROWSER = 'browser:';
const MAX_NAME_CHARS = 100;
const ID = inPath(text('`id` of the key of a browser'));

/**
 * Adds the routes under `/api/keys`: a page trades the code in its address for a key of its
 * browser, and signs in with it. The owner lists and removes keys.
 */
export function keyRoutes({
  api,
  access,
  browserKeys: keys,
  settings,
  log,
}: CollectorContext): Lifecycle {
  const publicUrls = settings.current()['public-url'];
  const origins = new Set(publicUrls.map((url) => new URL(url).origin));
  let isStarted = false;

  /**
   * Returns the origin of the page, which must be an address of this collector. Otherwise a program
   * at another address could pass on what a browser signs there.
   */
  const originOf = (c: Context): string => {
    const origin = c.req.header('origin') ?? '';
    if (!isStarted) {
      throw new RouteError(503, 'unavailable', 'the collector is starting. Try again in a moment');
    }
    if (!origins.has(origin)) {
      throw new RouteError(
        403,
        'wrong-address',
        `open the page at ${[...origins].join(' or ')}, or add its address to public-url`,
      );
    }
    return origin;
  };

  access.addTokens((token) => {
    const key = keys.find(token);
    return key && callerOf(key, access);
  });

  // `token` is the id of a token, not its secret.
  const browsers = () => ({
    keys: keys.list().map(({ id, name, origin, token, createdAt, usedAt }) => ({
      id,
      name,
      origin,
      token,
      createdAt,
      usedAt,
    })),
  });
  api(
    'GET /api/keys',
    { summary: 'browsers that were let in', scope: 'owner', answer: BROWSERS },
    browsers,
  );

  const codesSummary =
    '`path` of the page with a code that lets one browser in. Needs the key of the owner, or a token';
  api(
    'POST /api/keys/codes',
    {
      summary: codesSummary,
      scope: 'observe',
      answer: object({ path: string, expiresAt: number, publicUrl: stringOrNull }),
    },
    (_parameters, caller) => {
      // A browser may not create codes. Otherwise it could get a second key, and keep its rights
      // after the owner has removed the first.
      if (!caller.authenticated || caller.name.startsWith(BROWSER)) {
        throw new RouteError(
          403,
          'key-needed',
          'only the owner, or a caller with a token, can let browsers in',
        );
      }
      // Null stands for the owner. Away from this machine, the key of the owner has neither the
      // scope `owner` nor a `tokenId`.
      const token = caller.scopes.has('owner') ? null : caller.tokenId;
      if (token === undefined) {
        throw new RouteError(
          403,
          'key-needed',
          'at this address a browser needs a token. Create one with: aep token create',
        );
      }
      const { code, expiresAt } = keys.createCode(token);
      // Another program on this port may have left its own page in the cache of the browser. `new`
      // makes an address that is not in that cache.
      return {
        path: `/?new=${Date.now().toString(36)}#code=${code}`,
        expiresAt,
        publicUrl: publicUrls[0] ?? null,
      };
    },
  );

  const tradeSummary =
    'lets a browser in that has a code from `/api/keys/codes`. Its public key is for ECDSA on P-256, as SPKI in base64';
  const trade = {
    summary: tradeSummary,
    scope: 'open',
    body: object({ code: string, publicKey: string, name: string }),
    answer: object({ id: string }),
    status: 201,
  } as const;
  api('POST /api/keys', trade, async ({ body }, _caller, c) => {
    const origin = originOf(c);
    const { code, publicKey, name } = readStrings(body, 'code', 'publicKey', 'name');
    const key = await keys.add(code, { name: name.slice(0, MAX_NAME_CHARS), origin, publicKey });
    if (key === undefined) {
      throw new RouteError(
        403,
        'invalid-code',
        'this address was used before or has expired. Get a new one with: aep console',
      );
    }
    return json({ id: key.id }, 201, { 'clear-site-data': '"cache"' });
  });

  api(
    'POST /api/keys/nonces',
    {
      summary: 'a `nonce` that a browser signs to get a token',
      scope: 'open',
      answer: object({ nonce: string }),
    },
    () => ({ nonce: keys.createNonce() }),
  );

  const signInSummary =
    'a token for a browser that signed its `id`, the `nonce` and its origin, one per line';
  const signIn = {
    summary: signInSummary,
    scope: 'open',
    parameters: { id: ID },
    body: object({ nonce: string, signature: string }),
    answer: object({ token: string }),
  } as const;
  api('POST /api/keys/{id}/tokens', signIn, async ({ id, body }, _caller, c) => {
    const origin = originOf(c);
    const { nonce, signature } = readStrings(body, 'nonce', 'signature');
    const token = await keys.signIn({ id, nonce, origin, signature });
    // The two errors differ because a browser deletes its key after `unknown-key`. It must keep the
    // key if only the nonce has expired, as after a restart.
    if (token === undefined && keys.list().some((key) => key.id === id)) {
      throw new RouteError(
        403,
        'invalid-signature',
        'the nonce has expired, or the signature is wrong. Sign a new nonce',
      );
    }
    if (token === undefined) {
      throw new RouteError(
        403,
        'unknown-key',
        'the collector does not know this key. Get a new address with: aep console',
      );
    }
    return { token };
  });

  // This route comes last. A path takes requests of all methods, so `{id}` would otherwise catch
  // the POSTs to `codes` and `nonces`.
  api(
    'DELETE /api/keys/{id}',
    {
      summary: 'takes the rights of a browser away',
      scope: 'owner',
      parameters: { id: ID },
      answer: anyObject,
    },
    async ({ id }) => {
      if ((await keys.remove([id])) === 0) {
        throw new RouteError(404, 'unknown-key', 'no browser has this key. aep keys lists them');
      }
      return {};
    },
  );

  return {
    start(url) {
      origins.add(new URL(localUrl(url)).origin);
      isStarted = true;
    },
    // Called if a browser has a service worker that another program left at our origin. The worker
    // could use the key of that browser, so we remove all keys.
    async foreignWorker() {
      const removed = await keys.remove();
      if (removed > 0) {
        log.warn(
          { browsers: removed },
          'another program has used the address of the page while this collector was not running, so browsers need a new address: aep console',
        );
      }
    },
  };
}

/**
 * Returns what a browser may do: what the owner may, or the token that let it in. Undefined if that
 * token was removed.
 */
function callerOf({ id, token, origin }: BrowserKey, access: Access): Principal | undefined {
  // Behind a proxy that does not reveal itself, a phone seems to be on this machine. So the scope
  // `owner` depends on the origin at which the key was made.
  const scopes = new Set<Scope>(
    isLoopbackHost(new URL(origin).hostname) ? [...SCOPES, 'owner'] : SCOPES,
  );
  const rights = token === null ? { scopes, authenticated: true } : access.principalOf(token);
  return rights && { ...rights, name: `${BROWSER}${id}` };
}
