import type { AepEvent, WireEvent } from '../event.js';

/** The part of `fetch` that clients use. */
export type FetchLike = (url: string, init: RequestInit) => Promise<Response>;

/** Returns whether an Event comes with its text. An extension attribute is never an object, so an `AepEvent` cannot look like this. */
export function isWireEvent(event: WireEvent | AepEvent): event is WireEvent {
  return typeof event.event === 'object' && typeof event.json === 'string';
}

/** Returns the URL of an endpoint without its fragment. Throws TypeError. The message never contains the URL, which may contain secrets. */
export function endpointUrl(given: string | URL, schemes: readonly string[] = ['http', 'https']): URL {
  const url = URL.canParse(String(given)) ? new URL(given) : undefined;
  if (url === undefined || !schemes.includes(url.protocol.slice(0, -1))) throw new TypeError(`url must be a full URL that starts with ${schemes.join(' or ')}`);
  if (url.username !== '' || url.password !== '') throw new TypeError('url must not contain a user name or password. Use token instead');
  url.hash = '';
  return url;
}

/** Returns the header for a token. Throws TypeError if it does not fit into a header, because `fetch` would repeat it in its own error. */
export function bearer(token: string | undefined): Record<string, string> {
  if (token === undefined) return {};
  if (!/^[\x21-\x7e]+$/.test(token)) throw new TypeError('token must be visible ASCII characters, without spaces');
  return { authorization: `Bearer ${token}` };
}
