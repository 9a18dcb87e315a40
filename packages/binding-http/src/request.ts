import type { IncomingMessage } from 'node:http';

import { honoRequestInfo, type RequestInfo } from '@aepkit/binding';

import { bodyConsumed } from './http-statuses.js';

/** The part of a Hono context that we read. */
export type RequestContext = Parameters<typeof honoRequestInfo>[0];

/** A request, with the same shape on every runtime. */
export interface RequestView {
  readonly info: RequestInfo;
  /** Takes a lowercase name. */
  readonly header: (name: string) => string | undefined;
  /** The underlying Node request, when running on `@hono/node-server` or similar. */
  readonly incoming: IncomingMessage | undefined;
  /** Returns the web body. Throws if middleware has already consumed it. */
  body(): ReadableStream<Uint8Array> | null;
}

const QUERY_TOKEN = /[?&]access_token=([^&#]*)/;

/** Whether the headers announce a body. */
export function hasBody({ header }: RequestView): boolean {
  return header('transfer-encoding') !== undefined || Number(header('content-length') ?? 0) > 0;
}

export function requestView(c: RequestContext): RequestView {
  const { raw } = c.req;
  const incoming = (c.env as { readonly incoming?: IncomingMessage } | undefined)?.incoming;
  // No route here accepts a token in the URL. Pass it on anyway, so that the backend can reject it.
  const info = honoRequestInfo(c, QUERY_TOKEN.exec(raw.url)?.[1]);
  return {
    info,
    header: (name) => info.header(name) ?? undefined,
    incoming,
    body() {
      if (raw.bodyUsed || raw.body?.locked === true) throw bodyConsumed();
      return raw.body;
    },
  };
}
