// Browser sign-in. The one-time code from `aep access pair` is exchanged for a browser key, which
// then signs a challenge to obtain each access token.
import { ApiError, createClient } from '@aepkit/model/api/client';
import { errorMessage } from '@aepkit/utils';
import { signal } from '@preact/signals';
import * as idb from 'idb-keyval';

import { sentence } from '../lib/format.js';
import { ROOT, withQuery } from '../lib/route.js';
import { aep } from './aep-command.js';

/** The private key is non-extractable: scripts can sign with it, but can't read it. */
interface BrowserKey {
  readonly id: string;
  readonly privateKey: CryptoKey;
}

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256' } as const;

/** The sign-in routes don't require a token. */
const anonymousApi = createClient({ url: ROOT });
/**
 * Only IndexedDB can store a non-extractable key. Don't rename the database or the store, or every
 * browser will have to pair again.
 */
const keyStore = idb.createStore('aepkit', 'keys');
/** Includes the base path, since monitors on the same origin share the store. */
const KEY_NAME = `key${new URL(ROOT).pathname.slice(0, -1)}`;
const browserKey = signal<BrowserKey | undefined>(undefined);
/** The error to show if pairing with the code in the URL failed. */
export const pairingError = signal<string | undefined>(undefined);
/** The access token is short-lived, so it's only kept in memory. */
let token: string | undefined;
/** Whether this tab may have loaded something that needs the key. */
let hasSignedIn = false;
let pendingSignIn: Promise<string | undefined> | undefined;
/** The nonce for the first sign-in, prefetched while the browser key loads. */
let firstNonce: Promise<string> | undefined;
const fragment = new URLSearchParams(location.hash.slice(1));
/**
 * Whether to leave the URL's pairing code unused for now. On an iPhone, Web Push only works in a
 * Home Screen app, which shares no storage with Safari and so has to redeem the code itself.
 */
export const isPairingDeferred =
  fragment.has('code') &&
  !fragment.has('here') &&
  'standalone' in navigator &&
  !('PushManager' in window);

export function hasBrowserKey(): boolean {
  return browserKey.value !== undefined;
}

/** Loads the browser key. If the URL has a pairing code, it's exchanged for a new key first. */
export async function loadBrowserKey(): Promise<void> {
  // Opening a pairing link doesn't reload the page if only the fragment differs.
  addEventListener('hashchange', () => {
    if (location.hash.startsWith('#code=')) location.reload();
  });

  firstNonce = createNonce();
  // An unpaired browser never awaits the nonce, so prevent an unhandled rejection. `signIn` still
  // sees the error.
  firstNonce.catch(() => undefined);

  const code = fragment.get('code');
  try {
    if (code !== null && !isPairingDeferred) await redeemCode(code);
  } catch (error) {
    pairingError.value = hasCode(error, 'invalid-code')
      ? `This link has expired or was already used. Run ${aep.value} access pair to get a new one.`
      : sentence(errorMessage(error));
  }

  try {
    browserKey.value = await idb.get<BrowserKey>(KEY_NAME, keyStore);
  } catch {
    // Storage is blocked, so the browser stays unpaired.
  }
}

async function redeemCode(code: string): Promise<void> {
  // Keep the code out of the browser history. The `new` parameter is only a cache buster.
  history.replaceState(null, '', withQuery(location.pathname + location.search, { new: null }));
  if (!isSecureContext) {
    throw new Error(
      'pairing needs HTTPS, because browsers can’t store a key over plain HTTP. Serve aepkit over HTTPS, or forward its port to localhost.',
    );
  }

  const pair = await crypto.subtle.generateKey(ALGORITHM, false, ['sign', 'verify']);
  const publicKey = base64(await crypto.subtle.exportKey('spki', pair.publicKey));
  const previous = await idb.get<BrowserKey>(KEY_NAME, keyStore);
  const previousToken = previous && (await signIn(previous).catch(() => undefined));
  const body = { code, publicKey, name: browserName(), previousToken };
  const { id } = await anonymousApi.call('POST /api/browser-keys', { body });
  if (id !== previous?.id) await idb.set(KEY_NAME, { id, privateKey: pair.privateKey }, keyStore);
}

/**
 * Returns the access token, signing in if necessary, or undefined if this browser isn't paired.
 * Rejects if the monitor is unreachable.
 */
export async function accessToken(): Promise<string | undefined> {
  if (token !== undefined || browserKey.value === undefined) return token;

  pendingSignIn ??= signIn(browserKey.value).finally(() => {
    pendingSignIn = undefined;
  });
  token = await pendingSignIn;
  // Reloading drops whatever the key has loaded. It also passes the stream on to the next tab,
  // which is then refused in turn.
  if (token === undefined && hasSignedIn) location.reload();
  hasSignedIn = token !== undefined;
  return token;
}

/**
 * Discards a rejected token so that the next request signs in again, unless it has already been
 * replaced.
 */
export function forgetToken(rejectedToken: string): void {
  if (token === rejectedToken) token = undefined;
}

/** Proves possession of the browser key by signing a nonce, so the request can't be replayed. */
async function signIn({ id, privateKey }: BrowserKey): Promise<string | undefined> {
  const pendingNonce = firstNonce ?? createNonce();
  firstNonce = undefined;
  const nonce = await pendingNonce;

  const text = new TextEncoder().encode([id, nonce, location.origin].join('\n'));
  const signature = await crypto.subtle.sign(
    { name: ALGORITHM.name, hash: 'SHA-256' },
    privateKey,
    text,
  );
  const body = { nonce, signature: base64(signature) };
  try {
    const response = await anonymousApi.call('POST /api/browser-keys/{id}/tokens', { id, body });
    return response.token;
  } catch (error) {
    // A restart between the two requests voids the nonce. That's an outage, and not a refusal.
    if (hasCode(error, 'invalid-signature')) throw new Error('the nonce expired', { cause: error });
    // Only delete the browser key if the monitor no longer recognizes it.
    if (!hasCode(error, 'unknown-key')) throw error;
    // Another tab may have stored a new key since.
    const forget = (stored?: BrowserKey) => (stored?.id === id ? undefined : stored);
    await idb.update<BrowserKey | undefined>(KEY_NAME, forget, keyStore);
    browserKey.value = undefined;
    return undefined;
  }
}

async function createNonce(): Promise<string> {
  const { nonce } = await anonymousApi.call('POST /api/browser-keys/nonces');
  return nonce;
}

function hasCode(error: unknown, code: string): boolean {
  return error instanceof ApiError && error.code === code;
}

function base64(bytes: ArrayBuffer): string {
  return btoa(String.fromCharCode(...new Uint8Array(bytes)));
}

// Order matters: Edge's user agent also mentions Chrome, and Chrome's mentions Safari.
const BROWSERS = ['Edg', 'Firefox', 'Chrome', 'Safari'];
const SYSTEMS = ['Android', 'iPhone', 'iPad', 'Windows', 'Mac', 'Linux'];

/** Returns a label for the browser key, such as `Firefox on Linux`. */
function browserName(): string {
  const { userAgent } = navigator;
  const product = BROWSERS.find((name) => userAgent.includes(`${name}/`)) ?? 'Browser';
  const browser = product === 'Edg' ? 'Edge' : product;
  const system = SYSTEMS.find((name) => userAgent.includes(name));
  return system === undefined ? browser : `${browser} on ${system}`;
}
