// Requests of the page to the collector's API.
import { accessToken, forgetToken } from './browser-key.js';
import { sentence } from './format.js';
import type { QUESTION, TypeOf } from './schemas/index.js';

export type { Call, Cost, Session, SessionDetails, Turn } from './schemas/index.js';

/** A question of an agent, with the session that asks. */
export interface Question extends TypeOf<typeof QUESTION> {
  readonly agent: string;
  readonly name: string;
  /** The payload of its Event. Null if it was not stored. */
  readonly question: Payload | null;
}

/**
 * Payload of an Event, as far as the page reads it. Every member may be missing or of another form.
 */
export type Payload = Readonly<Record<string, unknown>>;

/** An Event, as far as the page reads it. */
export interface StoredEvent {
  readonly data?: Payload;
}

/** An error response of the collector. */
export class ApiError extends Error {
  readonly status: number;
  readonly code: string;

  constructor(status: number, code: string, detail: string) {
    super(detail);
    this.status = status;
    this.code = code;
  }
}

/**
 * Sends a request to a route under `/api/`. Throws {@link ApiError}, or TypeError if the collector
 * cannot be reached.
 */
export async function request(
  path: string,
  init: RequestInit = {},
  attempt = 1,
): Promise<Response> {
  const token = await accessToken();
  const headers = new Headers(init.headers);
  if (token !== undefined) headers.set('authorization', `Bearer ${token}`);
  const response = await fetch(`/api/${path}`, { ...init, headers, credentials: 'omit' });
  if (response.ok) return response;
  if (response.status === 401 && token !== undefined && attempt === 1) {
    // The collector was restarted, or no longer knows the key of this browser. The second attempt
    // signs in again, or goes without a token.
    forgetToken(token);
    return request(path, init, attempt + 1);
  }
  // An error response that is not JSON, for example from a proxy, gets the general message.
  const error = (await response.json().catch(() => ({}))) as {
    readonly error?: string;
    readonly detail?: string;
  };
  throw new ApiError(
    response.status,
    error.error ?? 'failed',
    error.detail ?? `the collector answered ${response.status}. Check it with: npx --no aep doctor`,
  );
}

/** Returns the answer of a route under `/api/`. Throws as {@link request} does. */
export async function get<T>(path: string): Promise<T> {
  return (await (await request(path)).json()) as T;
}

/** Sends a change to the collector. Throws {@link ApiError}. */
export async function send<T>(
  method: 'POST' | 'PUT' | 'DELETE',
  path: string,
  body: object = {},
): Promise<T> {
  return (await (
    await request(path, {
      method,
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    })
  ).json()) as T;
}

/** Returns what went wrong, as a sentence. */
export function errorText(error: unknown): string {
  return error instanceof ApiError
    ? sentence(error.message)
    : 'aepkit does not answer. Check that it runs.';
}

/** Returns the route of an Event of a session. Undefined if there is no id. */
export function eventPath(session: number, id: string | null | undefined): string | undefined {
  return typeof id === 'string'
    ? `sessions/${session}/events/${encodeURIComponent(id)}`
    : undefined;
}
