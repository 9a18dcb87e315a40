// Signs this browser in. It trades the one-time code from `aep console` for a key pair, and proves
// with that key that it may have a token.
import { signal } from '@preact/signals';
import * as idb from 'idb-keyval';

import { sentence, withQuery } from './format.js';

/** Key of this browser. Scripts can use its private part, but not read it. */
interface StoredKey {
  readonly id: string;
  readonly privateKey: CryptoKey;
}

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256' } as const;

/**
 * IndexedDB is the only storage that takes a key which scripts cannot read. Do not rename the
 * database or the store: browsers would lose their keys.
 */
const keyStore = idb.createStore('aepkit', 'keys');
const key = signal<StoredKey | undefined>(undefined);
/** Why the code in the address gave this browser no key, as a sentence. */
export const codeError = signal<string | undefined>(undefined);
/** Access token. It is valid until the collector stops, so it is stored in memory only. */
let token: string | undefined;
let signingIn: Promise<string | undefined> | undefined;
/**
 * The random string that the first sign-in signs. To save time, it is requested while the browser
 * loads its key.
 */
let firstNonce: Promise<string> | undefined;
/**
 * Resolves when the browser has looked for its key. Requests wait for this, but the first paint
 * does not.
 */
export const keyLoaded = loadKey();

/** Returns whether this browser may read text and answer agents. */
export function hasKey(): boolean {
  return key.value !== undefined;
}

/**
 * Loads the key of this browser. If the address of the page has a code, trades it for a new key
 * first.
 */
async function loadKey(): Promise<void> {
  // If an address with a code differs from the open one only after #, the browser does not load the
  // page again.
  addEventListener('hashchange', () => location.hash.startsWith('#code=') && location.reload());
  firstNonce = createNonce();
  // Avoid an unhandled rejection: a browser without a key never awaits the nonce. `signIn` still
  // gets the error.
  firstNonce.catch(() => undefined);
  try {
    const code = new URLSearchParams(location.hash.slice(1)).get('code');
    if (code !== null) {
      await tradeCode(code).catch(
        (error: unknown) => (codeError.value = sentence((error as Error).message)),
      );
    }
    key.value = await idb.get<StoredKey>('key', keyStore);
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
      'a browser can store a key only for an address with https. Start aepkit with TLS',
    );
  }
  const { publicKey, privateKey } = await crypto.subtle.generateKey(ALGORITHM, false, [
    'sign',
    'verify',
  ]);
  const added = await post<{ id: string }>('keys', {
    code,
    publicKey: base64(await crypto.subtle.exportKey('spki', publicKey)),
    name: browserName(),
  });
  if (added === undefined) {
    throw new Error(
      'this address was used before, or it has expired. Get a new one with: npx --no aep console',
    );
  }
  await idb.set('key', { id: added.id, privateKey }, keyStore);
}

/**
 * Returns the token for requests. Undefined if this browser has no key. Rejects if the collector
 * cannot be reached.
 */
export async function accessToken(): Promise<string | undefined> {
  await keyLoaded;
  if (token !== undefined || key.value === undefined) return token;
  signingIn ??= signIn(key.value).finally(() => (signingIn = undefined));
  return (token = await signingIn);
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
async function signIn({ id, privateKey }: StoredKey): Promise<string | undefined> {
  const requested = firstNonce ?? createNonce();
  firstNonce = undefined;
  const nonce = await requested;
  const text = new TextEncoder().encode([id, nonce, location.origin].join('\n'));
  const signature = base64(
    await crypto.subtle.sign({ name: ALGORITHM.name, hash: 'SHA-256' }, privateKey, text),
  );
  const granted = await post<{ token: string }>(`keys/${id}/tokens`, { nonce, signature });
  if (granted === undefined) {
    // The collector no longer knows this key. After any other error, the key stays.
    await idb.del('key', keyStore);
    key.value = undefined;
  }
  return granted?.token;
}

async function createNonce(): Promise<string> {
  return (await post<{ nonce: string }>('keys/nonces', {}))?.nonce ?? '';
}

/**
 * Sends a request without a token. Returns undefined if the collector does not know the key or the
 * code.
 */
async function post<T>(path: string, body: object): Promise<T | undefined> {
  const response = await fetch(`/api/${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  const answer = (await response.json()) as T & {
    readonly error?: string;
    readonly detail?: string;
  };
  if (response.ok) return answer;
  if (answer.error === 'unknown-key' || answer.error === 'invalid-code') return undefined;
  throw new Error(answer.detail ?? `the collector answered ${response.status}`);
}

function base64(bytes: ArrayBuffer): string {
  return btoa(String.fromCharCode(...new Uint8Array(bytes)));
}

/** Returns browser and system, such as `Firefox on Linux`, to tell keys apart. */
function browserName(): string {
  const { userAgent } = navigator;
  // The order matters: Edge also calls itself Chrome, and Chrome also Safari.
  const browser =
    ['Edg', 'Firefox', 'Chrome', 'Safari'].find((name) => userAgent.includes(`${name}/`)) ??
    'Browser';
  const system = ['Android', 'iPhone', 'iPad', 'Windows', 'Mac', 'Linux'].find((name) =>
    userAgent.includes(name),
  );
  return `${browser === 'Edg' ? 'Edge' : browser}${system === undefined ? '' : ` on ${system}`}`;
}
