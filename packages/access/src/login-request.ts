// What an app's `login` is called with.
import type { IncomingMessage } from 'node:http';

import type { RequestInfo } from '@aepkit/binding';

import type { AdmitOptions } from './access.js';
import { headerOf, isHttps } from './request-rules.js';

export type LoginArguments = readonly [request: Request, incoming: IncomingMessage | undefined];

/** What Node and Express say about a request before any middleware has run. */
const OWN_MEMBERS = [
  'method',
  'url',
  'originalUrl',
  'headers',
  'headersDistinct',
  'rawHeaders',
  'httpVersion',
  'httpVersionMajor',
  'httpVersionMinor',
  'socket',
];

export function toLoginArguments(info: RequestInfo, options: AdmitOptions): LoginArguments {
  return [toRequest(info, options), info.incoming as IncomingMessage | undefined];
}

/**
 * Copies the arguments for asking again. Libraries such as express-session remember their answer
 * on the request, and would never look at their store a second time.
 */
export function copyLoginArguments([request, incoming]: LoginArguments): LoginArguments {
  if (incoming === undefined) return [new Request(request), undefined];
  const copy = Object.create(Object.getPrototypeOf(incoming) as object) as IncomingMessage;
  for (const name of OWN_MEMBERS) {
    const value: unknown = Reflect.get(incoming, name);
    Object.defineProperty(copy, name, {
      value,
      writable: true,
      enumerable: true,
      configurable: true,
    });
  }
  return [new Request(request), copy];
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
