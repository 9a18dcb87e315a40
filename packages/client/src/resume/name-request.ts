// One request to a collector's `/consumers`.
import type { EndpointResponse } from '@aepkit/binding';
import { defined, systemTimers, withDeadline } from '@aepkit/utils';
import { isTemporaryStatus, refusalCode } from '@aepkit/utils/http';

import { describeNetworkError } from '../diagnosis.js';
import { ClientError, describeStatus, quoteEndpoint } from '../errors.js';
import type { Closed, Rejected } from './items.js';

/** How long a process keeps a name without a sign of life. The least is also the default. */
export const HOLD_MS = { min: 10_000, max: 3_600_000 };

const NO_ROUTE =
  'this endpoint has no named consumers. Use the base URL of a collector, or keep the place yourself with positions or --state';

/** Sends one request about a name. `POST` opens it, and `PUT` saves its place. */
export type ConsumerTransport = (
  method: 'POST' | 'PUT',
  name: string,
  body: object,
  signal: AbortSignal,
) => Promise<EndpointResponse>;

/** This process holds the name. */
export interface Held {
  readonly type: 'held';
  /** Changes with a reset. */
  readonly id: string;
  readonly cursor: string;
  /** False if the collector can't write, or is still searching for the place (`isPending`). */
  readonly isSaved: boolean;
  readonly isPending: boolean;
}

export type Outage = Closed<'no-response' | 'unavailable'> & {
  readonly retryAfterMs?: number | undefined;
};

export type NameResult = Held | Rejected | Outage | { readonly type: 'waiting' };

/** Never rejects. */
export async function requestName(
  send: (deadline: AbortSignal) => Promise<EndpointResponse>,
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<NameResult> {
  try {
    return toResult(await withDeadline(systemTimers, timeoutMs, signal, send));
  } catch (error) {
    const detail = error instanceof ClientError ? error.message : describeNetworkError(error);
    return { type: 'closed', reason: 'no-response', detail };
  }
}

/** For a refusal that's going to be retried. */
export function toOutage(failure: Rejected | Outage): Outage {
  if (failure.type === 'closed') return failure;
  return { type: 'closed', reason: 'unavailable', detail: failure.detail };
}

function toResult({ status, body, retryAfterMs }: EndpointResponse): NameResult {
  const { id, cursor, saved, pending, waiting, error } = body;
  if (status === 200 && typeof id === 'string' && typeof cursor === 'string') {
    return { type: 'held', id, cursor, isSaved: saved !== false, isPending: pending === true };
  }
  if (status === 202 && waiting === true) return { type: 'waiting' };
  const detail = quoteEndpoint(body.detail) ?? describeStatus(status);
  if (isTemporaryStatus(status)) {
    return defined({ type: 'closed', reason: 'unavailable', status, detail, retryAfterMs });
  }
  const code = quoteEndpoint(error) ?? refusalCode(status, undefined);
  const hasNoRoute = status < 300 || ([404, 405].includes(status) && code !== 'unknown-consumer');
  return hasNoRoute
    ? { type: 'rejected', code: 'not-offered', detail: NO_ROUTE }
    : { type: 'rejected', status, code, detail };
}
