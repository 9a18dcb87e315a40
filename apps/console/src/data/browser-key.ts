// Signs this browser in. It trades the one-time code from `aep access pair` for a browser key, and
// proves with that key that it may have a token.
import { ApiError, createClient } from '@aepkit/api/client';
import { signal } from '@preact/signals';
import * as idb from 'idb-keyval';

import { ROOT } from '../shell/route.js';
import { sentence, withQuery } from '../ui/format.js';
import { aep } from './aep-command.js';

/** Scripts can use the private part of a browser key, but not read it. */
interface BrowserKey {
  readonly id: string;
  readonly privateKey: CryptoKey;
}

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256' } as const;

/** The routes for the sign-in need no token. */
const openApi = createClient({ url: ROOT });
/**
 * IndexedDB is the only storage that takes a key which scripts cannot read. Do not rename the
 * database or the store: browsers would lose their keys.
 */
const keyStore = idb.createStore('aepkit', 'keys');
/** Collectors below different paths of one host share the store. At the root, the name is `key`. */
const KEY_NAME = `key${new URL(ROOT).pathname.slice(0, -1)}`;
const browserKey = signal<BrowserKey | undefined>(undefined);
/** Why the code in the address gave this browser no key, as a sentence. */
export const codeError = signal<string | undefined>(undefined);
/** Access token. It is short-lived, so it is stored in memory only. */
let token: string | undefined;
let signingIn: Promise<string | undefined> | undefined;
/**
 * The random string that the first sign-in signs. To save time, it is requested while the browser
 * loads its key.
 */
let firstNonce: Promise<string> | undefined;
const fragment = new URLSearchParams(location.hash.slice(1));
/**
 * Whether the code in the address stays unused for now. An iPhone gets Web Push only in an app on
 * its Home Screen. That app shares no storage with Safari, so it needs the code itself.
 */
export const isCodeWaiting =
  fragment.has('code') &&
  !fragment.has('here') &&
  'standalone' in navigator &&
  !('PushManager' in window);

/** Returns whether this browser may read text and answer agents. */
export function hasBrowserKey(): boolean {
  return browserKey.value !== undefined;
}

/** Loads the browser key. If the address of the page has a code, trades it for a new key first. */
export async function loadBrowserKey(): Promise<void> {
  // If an address with a code differs from the open one only after #, the browser does not load the
  // page again.
  addEventListener('hashchange', () => {
    if (location.hash.startsWith('#code=')) location.reload();
  });

  firstNonce = createNonce();
  // Avoid an unhandled rejection: a browser without a key never awaits the nonce. `signIn` still
  // gets the error.
  firstNonce.catch(() => undefined);

  const code = fragment.get('code');
  try {
    if (code !== null && !isCodeWaiting) await tradeCode(code);
  } catch (error) {
    codeError.value = hasCode(error, 'invalid-code')
      ? `This link has expired or was already used. Run ${aep.value} access pair to get a new one.`
      : sentence((error as Error).message);
  }

  try {
    browserKey.value = await idb.get<BrowserKey>(KEY_NAME, keyStore);
  } catch {
    // A browser that stores nothing has no key.
  }
}

async function tradeCode(code: string): Promise<void> {
  // The code must not stay in the history of the browser. The collector added the parameter `new`
  // only to bypass the browser's cache.
  history.replaceState(null, '', withQuery(location.pathname + location.search, { new: null }));
  if (!isSecureContext) {
    throw new Error(
      'pairing needs HTTPS, because browsers can’t store a key over plain HTTP. Serve aepkit over HTTPS, or forward its port to localhost.',
    );
  }

  const pair = await crypto.subtle.generateKey(ALGORITHM, false, ['sign', 'verify']);
  const publicKey = base64(await crypto.subtle.exportKey('spki', pair.publicKey));
  const body = { code, publicKey, name: browserName() };
  const { id } = await openApi.call('POST /api/browser-keys', { body });
  await idb.set(KEY_NAME, { id, privateKey: pair.privateKey }, keyStore);
}

/**
 * Returns the token for requests. Undefined if this browser has no key. Rejects if the collector
 * cannot be reached.
 */
export async function accessToken(): Promise<string | undefined> {
  if (token !== undefined || browserKey.value === undefined) return token;

  signingIn ??= signIn(browserKey.value).finally(() => {
    signingIn = undefined;
  });
  token = await signingIn;
  return token;
}

/**
 * Forgets a token that the collector has rejected, so that the next request signs in again. A newer
 * token stays.
 */
export function forgetToken(old: string): void {
  if (token === old) token = undefined;
}

/**
 * Proves that this browser has the key, without sending anything that another program could use
 * later.
 */
async function signIn({ id, privateKey }: BrowserKey): Promise<string | undefined> {
  const requested = firstNonce ?? createNonce();
  firstNonce = undefined;
  const nonce = await requested;

  const text = new TextEncoder().encode([id, nonce, location.origin].join('\n'));
  const signed = await crypto.subtle.sign(
    { name: ALGORITHM.name, hash: 'SHA-256' },
    privateKey,
    text,
  );
  const body = { nonce, signature: base64(signed) };
  try {
    const granted = await openApi.call('POST /api/browser-keys/{id}/tokens', { id, body });
    return granted.token;
  } catch (error) {
    // After any other error, the browser key stays.
    if (!hasCode(error, 'unknown-key')) throw error;
    await idb.del(KEY_NAME, keyStore);
    browserKey.value = undefined;
    return undefined;
  }
}

async function createNonce(): Promise<string> {
  const { nonce } = await openApi.call('POST /api/browser-keys/nonces');
  return nonce;
}

function hasCode(error: unknown, code: string): boolean {
  return error instanceof ApiError && error.code === code;
}

function base64(bytes: ArrayBuffer): string {
  return btoa(String.fromCharCode(...new Uint8Array(bytes)));
}

// The order matters: Edge also calls itself Chrome, and Chrome also Safari.
const BROWSERS = ['Edg', 'Firefox', 'Chrome', 'Safari'];
const SYSTEMS = ['Android', 'iPhone', 'iPad', 'Windows', 'Mac', 'Linux'];

/** Returns browser and system, such as `Firefox on Linux`, to tell browser keys apart. */
function browserName(): string {
  const { userAgent } = navigator;
  const product = BROWSERS.find((name) => userAgent.includes(`${name}/`)) ?? 'Browser';
  const browser = product === 'Edg' ? 'Edge' : product;
  const system = SYSTEMS.find((name) => userAgent.includes(name));
  return system === undefined ? browser : `${browser} on ${system}`;
}
