import type { Principal } from '@aepkit/access';
import { FairBudget } from '@aepkit/access/fair-budget';
import { isTextWithheld } from '@aepkit/access/principal';
import { parseJson } from '@aepkit/envelope/helpers';
import { type Connection, type Hub, HubError, type SubscribeRequest } from '@aepkit/hub';
import { defined, ignoreErrors, isObject } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';
import type { IncomingRequest } from '@aepkit/weida';

import type { ReadBody } from './read-body.js';
import { StreamSink } from './stream-sink.js';

export const STREAM_LIMITS = {
  /**
   * Maximum number of streams, shared fairly among callers. A closed stream counts until it's
   * flushed.
   *
   * @defaultValue 10_000
   */
  maxConnections: 10_000,
  /**
   * Idle time before a `ping` is sent, in milliseconds. Keep it below the clients' `idleTimeoutMs`.
   *
   * @defaultValue 10_000
   */
  pingIntervalMs: 10_000,
};

/** Enough for thousands of positions. */
const MAX_REQUEST_BYTES = 1_048_576;
const REQUEST_FIELDS = ['filter', 'capture', 'from', 'live', 'cursor'];

interface StreamDeps {
  readonly hub: Pick<Hub, 'connect'>;
  readonly readBody: ReadBody;
  readonly sync: (() => Promise<void>) | undefined;
  readonly limits: typeof STREAM_LIMITS;
}

/** Creates the `/stream` handler, which subscribes and resolves to the streamed reply. */
export function createStreamHandler({
  hub,
  readBody,
  sync,
  limits,
}: StreamDeps): (request: IncomingRequest, caller: Principal) => Promise<StreamSink> {
  const streams = new FairBudget(limits.maxConnections);
  return async (request, caller) => {
    const subscription = await readBody(
      request,
      { caller, maxBytes: MAX_REQUEST_BYTES },
      parseRequest,
    );
    // A replay has to contain what another process on the same log has just acknowledged.
    await sync?.();

    if (!streams.hasRoom(caller)) throw tooManyStreams();
    const sink = new StreamSink(limits.pingIntervalMs);
    const connection = connect(hub, sink, caller);
    try {
      connection.subscribe(subscription);
    } catch (error) {
      connection.close();
      throw error;
    }
    if (isTextWithheld(caller, subscription.capture)) sink.withheld();
    streams.take(caller);
    sink.start(request.signal, () => {
      connection.close();
      streams.release(caller);
    });
    return sink;
  };
}

/** Rejects unknown fields, which could be a misspelled `capture`. The hub validates the values. */
function parseRequest(body: Buffer): SubscribeRequest {
  const value = body.length === 0 ? {} : ignoreErrors(() => parseJson(body));
  if (!isObject(value) || !Object.keys(value).every((name) => REQUEST_FIELDS.includes(name))) {
    const detail = `the request must be a JSON object with any of ${REQUEST_FIELDS.join(', ')}`;
    throw new HubError('invalid-filter', detail);
  }
  const { filter, capture, from, cursor, live = true } = value;
  if (typeof live !== 'boolean') throw new HubError('invalid-filter', 'live: expected a boolean');
  return defined({
    id: 'stream',
    filter: filter === undefined ? undefined : { value: filter },
    capture: capture as string | undefined,
    from: from === undefined ? undefined : { value: from },
    live,
    cursor: typeof cursor === 'string' ? cursor : undefined,
  });
}

function connect(hub: StreamDeps['hub'], sink: StreamSink, principal: Principal): Connection {
  try {
    return hub.connect({ sink, principal, positions: false });
  } catch (error) {
    throw error instanceof HubError && error.code === 'limit-exceeded' ? tooManyStreams() : error;
  }
}

/** Uses a retryable status, because the request itself is fine. */
function tooManyStreams(): RouteError {
  const detail =
    'this caller has too many connections. Close one, or have the operator raise max-connections (maxConnections in code)';
  return new RouteError(503, 'limit-exceeded', detail);
}
