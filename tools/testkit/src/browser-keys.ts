// Signs in to a monitor the way its page does.
import type { webcrypto } from 'node:crypto';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256' };
const base64 = (bytes: ArrayBuffer): string => Buffer.from(bytes).toString('base64');

interface ApiResponse {
  readonly status: number;
  readonly body: Readonly<Record<string, string>>;
}

/** Calls a route with a token, or else as a page at `origin`. */
export async function callApi(
  url: string,
  method: string,
  path: string,
  {
    token,
    origin = url,
    body,
  }: { token?: string | undefined; origin?: string; body?: object } = {},
): Promise<ApiResponse> {
  const headers = {
    'content-type': 'application/json',
    ...(token === undefined ? { origin } : { authorization: `Bearer ${token}` }),
  };
  const response = await fetch(`${url}/api/${path}`, {
    method,
    headers,
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  return { status: response.status, body: (await response.json()) as ApiResponse['body'] };
}

type SignIn = (
  at: string,
  as?: { origin?: string; nonce?: string },
) => Promise<ApiResponse & { nonce: string }>;

/** Does what the page does, with the same functions of the platform. */
export async function createBrowser(
  url: string,
  code: string,
  page = url,
): Promise<{ status: number; id: string; privateKey: webcrypto.JsonWebKey; signIn: SignIn }> {
  const keys = await crypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const {
    status,
    body: { id = '' },
  } = await callApi(url, 'POST', 'browser-keys', {
    origin: page,
    body: {
      code,
      name: 'Firefox on Linux',
      publicKey: base64(await crypto.subtle.exportKey('spki', keys.publicKey)),
    },
  });
  const privateKey = await crypto.subtle.exportKey('jwk', keys.privateKey);
  return { status, id, privateKey, signIn: signInWith(id, privateKey) };
}

/** Returns the `signIn` of a browser that has been paired. */
export function signInWith(id: string, privateKey: webcrypto.JsonWebKey): SignIn {
  return async (at, { origin = at, nonce: given } = {}) => {
    const nonce = given ?? (await callApi(at, 'POST', 'browser-keys/nonces')).body.nonce ?? '';
    const signature = base64(
      await crypto.subtle.sign(
        { name: 'ECDSA', hash: 'SHA-256' },
        await crypto.subtle.importKey('jwk', privateKey, ALGORITHM, false, ['sign']),
        Buffer.from([id, nonce, origin].join('\n')),
      ),
    );
    return {
      nonce,
      ...(await callApi(at, 'POST', `browser-keys/${id}/tokens`, {
        origin,
        body: { nonce, signature },
      })),
    };
  };
}

/** A browser that has signed in. */
export interface SignedIn {
  readonly id: string;
  /** Identify the browser in a request. */
  readonly headers: Readonly<Record<string, string>>;
}

/** Opens a pairing link at `origin`, and signs in there. Requests really go to `url`. */
export async function openPairingLink(url: string, link: string, origin = url): Promise<SignedIn> {
  const browser = await createBrowser(url, codeIn(link), origin);
  const { body } = await browser.signIn(url, { origin });
  return { id: browser.id, headers: { authorization: `Bearer ${body.token}` } };
}

/** Returns the one-time code in a pairing link. */
export function codeIn(link: string): string {
  return link.split('#code=')[1] ?? '';
}
