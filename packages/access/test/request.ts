import type { RequestInfo } from '@aepkit/binding';

import {
  Access,
  AccessError,
  type AccessErrorCode,
  type AccessOptions,
  type TokenEntry,
} from '../src/index.js';

export const EMIT = 'emit-token-0123456789';
export const OBSERVE = 'observe-token-0123456789';
export const ALL = 'all-token-0123456789';

export const TOKENS: readonly TokenEntry[] = [
  { name: 'hooks', token: EMIT, scopes: ['emit'] },
  { name: 'board', token: OBSERVE, scopes: ['observe'] },
  { name: 'admin', token: ALL, scopes: ['emit', 'observe', 'control'] },
];

export interface Facts {
  readonly headers?: Readonly<Record<string, string>>;
  readonly host?: string | null;
  readonly queryToken?: string;
  readonly encrypted?: boolean;
  readonly remoteAddress?: string;
}

/** Returns a request, by default to `localhost:4000`. `host: null` leaves the header out. */
export function request(info: Facts = {}): RequestInfo {
  const headers = new Map(Object.entries(info.headers ?? {}));
  const host = info.host === undefined ? 'localhost:4000' : info.host;
  if (host !== null) headers.set('host', host);
  return {
    header: (name) => headers.get(name) ?? null,
    encrypted: info.encrypted ?? false,
    ...(info.queryToken === undefined ? {} : { queryToken: info.queryToken }),
    remoteAddress: info.remoteAddress ?? '127.0.0.1',
  };
}

export function bearer(token: string): { readonly headers: Readonly<Record<string, string>> } {
  return { headers: { authorization: `Bearer ${token}` } };
}

export function access(options: Partial<AccessOptions> = {}): Access {
  return new Access({ host: '127.0.0.1', ...options });
}

/** Returns code and status of an AccessError, or `passes`. Throws other errors. */
export function verdict(check: () => unknown): `${AccessErrorCode} ${number}` | 'passes' {
  try {
    check();
    return 'passes';
  } catch (error) {
    if (!(error instanceof AccessError)) throw error;
    return `${error.code} ${error.status}`;
  }
}
