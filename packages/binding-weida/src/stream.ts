import { type Backend, type Caller, FairBudget, type Interest, RouteError } from '@aepkit/binding';
import { parseJson } from '@aepkit/envelope/internal';
import { ignoreErrors, isObject } from '@aepkit/utils';
import type { IncomingRequest } from '@aepkit/weida';

import { readBody } from './read-body.js';
import { StreamSink } from './stream-sink.js';

/** Enough for thousands of positions. */
const MAX_REQUEST_BYTES = 1_048_576;
const REQUEST_FIELDS = ['filter', 'capture', 'from', 'live', 'cursor', 'redeliveries'];

/** Creates the `/stream` handler, which subscribes and resolves to the streamed reply. */
export function createStreamHandler(
  limits: Backend['limits'],
  pingIntervalMs: number,
): (request: IncomingRequest, caller: Caller) => Promise<StreamSink> {
  // The backend stops counting a stream when it closes it, but ours uses memory until it's flushed.
  const streams = new FairBudget(limits.maxConnections);
  const bodyLimits = { maxBytes: MAX_REQUEST_BYTES, timeoutMs: limits.bodyTimeoutMs };
  return async (request, caller) => {
    const interest = await readBody(request, caller, bodyLimits, parseRequest);
    if (!streams.take(caller.sender)) throw tooManyStreams();

    const ended = new AbortController();
    ended.signal.addEventListener('abort', () => streams.release(caller.sender));
    const sink = new StreamSink(pingIntervalMs);
    sink.start(request.signal, () => ended.abort());
    try {
      await caller.subscribe(interest, sink, ended.signal);
    } catch (error) {
      ended.abort();
      throw error;
    }
    request.replyHeader.contentType = 'application/x-ndjson';
    request.replyTimeout = sink.timeout;
    return sink;
  };
}

/** Rejects unknown fields, such as a misspelled `capture`. The backend validates the values. */
function parseRequest(body: Uint8Array): Interest {
  const value = body.length === 0 ? {} : ignoreErrors(() => parseJson(body));
  if (!isObject(value) || !Object.keys(value).every((name) => REQUEST_FIELDS.includes(name))) {
    throw invalid(`the request must be a JSON object with any of ${REQUEST_FIELDS.join(', ')}`);
  }
  const { filter, capture, from, cursor, live = true } = value;
  if (typeof live !== 'boolean') throw invalid('live: expected a boolean');
  return {
    filter: filter === undefined ? undefined : { value: filter },
    capture,
    from: from === undefined ? undefined : { value: from },
    live,
    cursor: typeof cursor === 'string' ? cursor : undefined,
    redeliveries: value.redeliveries === true,
  };
}

function invalid(detail: string): RouteError {
  return new RouteError(400, 'invalid-filter', detail, { members: { code: 'invalid-filter' } });
}

/** Uses a retryable status, because the request itself is fine. */
function tooManyStreams(): RouteError {
  const detail =
    'this caller has too many connections. Close one, or have the operator raise max-connections (maxConnections in code)';
  return new RouteError(503, 'limit-exceeded', detail);
}
